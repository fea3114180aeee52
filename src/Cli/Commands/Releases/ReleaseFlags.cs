using System.CommandLine;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Cli.Commands.Releases;

/// <summary>The options <c>--release</c> and <c>--program</c>, which name the files that a command installs on servers.</summary>
internal sealed class ReleaseFlags
{
    private const string Variable = "ORCH_RELEASE";

    /// <summary>The runtime setting in which <c>scripts/dist</c> gives a client the address of its own release.</summary>
    private const string OwnReleaseSetting = "Orchestrator.ReleaseUrl";

    /// <summary>The setting in which a build from a clone gives the client the directory of the servers' programs.</summary>
    private const string OwnProgramsSetting = "Orchestrator.ServerPrograms";

    private const string ProgramsFolder = "orch-servers", ProgramPattern = "orch-linux-*";

    private readonly Option<string?> release = Flags.Text(
        "--release", $"Directory or URL of the release to install (default: ${Variable}, or the release of this program)", "dir|url");

    private readonly Option<string?> program = Flags.Text("--program", "orch binary for Linux to install instead of a release", "file");

    internal IReadOnlyList<Option> Options => [release, program];

    /// <summary>Reads the release's list of files. The packages are fetched later, when a host needs them.</summary>
    /// <exception cref="CommandException">No source is known, or the source cannot be read.</exception>
    internal async Task<ReleaseSource> OpenAsync(Invocation call, CancellationToken stop)
    {
        var shell = call.Shell;
        if (call.Get(release) is "" || call.Get(program) is "")
            throw new CommandException($"{(call.Get(release) is "" ? release : program).Name} is empty");
        if (call.Get(program) is { } file)
            return call.Has(release)
                ? throw new CommandException("--release and --program cannot be combined")
                : ReleaseSource.OpenPrograms([Path.GetFullPath(file, shell.Folder)]);
        var location = call.Get(release) ?? shell.Environment.GetValueOrDefault(Variable);
        if (string.IsNullOrEmpty(location))
            location = AppContext.GetData(OwnReleaseSetting) as string;
        if (string.IsNullOrEmpty(location))
            return OpenOwnPrograms(shell);
        if (!location.Contains("://", StringComparison.Ordinal))
            return await ReleaseSource.OpenDirectoryAsync(Path.GetFullPath(location, shell.Folder), stop);
        if (!Uri.TryCreate(location, UriKind.Absolute, out var url) || url.Scheme is not ("https" or "http" or "file")
            || url.Query.Length + url.Fragment.Length > 0)
            throw new CommandException("the release must be a directory, or its https:// URL without a query");
        if (url.IsFile)
            return await ReleaseSource.OpenDirectoryAsync(url.LocalPath, stop);
        if (url.Scheme == "http" && !url.IsLoopback)
            await call.WarnAsync(
                [$"WARNING: the release comes from {url.Host} over plain HTTP: its files and checksums can be tampered with in transit"]);
        return await ReleaseSource.OpenUrlAsync(url, shell, stop);
    }

    /// <summary>
    /// A development build is a directory of files, and needs .NET. The client's programs are beside it, or else where they were built.
    /// </summary>
    private static ReleaseSource OpenOwnPrograms(Shell shell)
    {
        if (shell.IsServerProgram && Environment.ProcessPath is { } path
            && !File.Exists(Path.Combine(AppContext.BaseDirectory, "orch.dll")))
            return ReleaseSource.OpenPrograms([path], Release.Version);
        string?[] folders = [Path.Combine(AppContext.BaseDirectory, ProgramsFolder), AppContext.GetData(OwnProgramsSetting) as string];
        foreach (var folder in folders.Where(Directory.Exists))
        {
            if (Directory.GetFiles(folder!, ProgramPattern) is [_, ..] programs)
                return ReleaseSource.OpenPrograms([.. programs.Order(StringComparer.Ordinal)], Release.Version);
        }

        throw new CommandException($"""
            this build of orch has no program for servers: name a release with --release or {Variable}, or build the client and the
            servers' programs in a clone of orch, and use build/bin/orch:
              dotnet publish src/Client -o build/bin
            """);
    }
}
