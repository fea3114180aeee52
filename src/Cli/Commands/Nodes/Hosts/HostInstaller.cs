using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>Inspects a host, installs orch on it, and removes it, with the scripts that this program contains.</summary>
internal static class HostInstaller
{
    private const UnixFileMode Executable =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupRead | UnixFileMode.GroupExecute
            | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    /// <param name="path">The program to install; null: this one.</param>
    internal static HostProgram Program(string? path)
    {
        var program = path ?? Environment.ProcessPath ?? throw new CommandException(
            "the path of the running program is unknown: name an orch binary with --program");
        if (path is null && File.Exists(Path.Combine(AppContext.BaseDirectory, "orch.dll")))
            throw new CommandException(
                "this build of orch needs .NET, which other hosts do not have: name a release binary with --program");
        using var file = File.OpenRead(program);
        return new HostProgram(program, Convert.ToHexStringLower(SHA256.HashData(file)), RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => "x86_64",
            Architecture.Arm64 => "aarch64",
            var other => throw new CommandException($"orch cannot be installed from a machine with the processor {other}"),
        });
    }

    internal static async Task<RemoteHostFacts> InspectAsync(SshHost host, CancellationToken stop)
    {
        var text = await host.RunAsync("looking at the host", "sh -s", input => SendAsync("look.sh", input, stop), stop);
        try
        {
            return RemoteHostFacts.Parse(text);
        }
        catch (FormatException e)
        {
            throw new CommandException($"{host.Name}: {e.Message}; it printed: {text.Trim()}");
        }
    }

    /// <summary>Sends the program, its unit and <c>install.sh</c> as one archive, and runs that script.</summary>
    internal static Task<string> InstallAsync(SshHost host, RemoteHostFacts facts, HostProgram program, CancellationToken stop) =>
        host.RunAsync(
        "the installation",
        $"folder=$(mktemp -d) && trap 'rm -rf \"$folder\"' EXIT && tar -xzf - -C \"$folder\" && {facts.Sudo}sh \"$folder/install.sh\"",
        async input =>
        {
            await using var packed = new GZipStream(input, CompressionLevel.Fastest);
            await using var archive = new TarWriter(packed);
            foreach (var name in (string[])["install.sh", "orch.service", "daemon.json"])
            {
                await using var content = Open(name);
                await archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content }, stop);
            }
            await using var binary = File.OpenRead(program.Path);
            await archive.WriteEntryAsync(
                new PaxTarEntry(TarEntryType.RegularFile, "orch") { DataStream = binary, Mode = Executable }, stop);
        },
        stop);

    /// <summary>Removes orch and all its data from the host.</summary>
    internal static Task<string> PurgeAsync(SshHost host, RemoteHostFacts facts, CancellationToken stop) => facts.Packaged
        ? host.RunAsync(
            "the removal",
            $"{facts.Sudo}sh -s",
            input => WriteAsync("echo 'orch orch/purge-data boolean true' | debconf-set-selections && DEBIAN_FRONTEND=noninteractive apt-get purge -y orch", input, stop),
            stop)
        : host.RunAsync("the removal", $"{facts.Sudo}sh -s purge", input => SendAsync("install.sh", input, stop), stop);

    private static async Task SendAsync(string resource, Stream to, CancellationToken stop)
    {
        await using var content = Open(resource);
        await content.CopyToAsync(to, stop);
    }

    private static Task WriteAsync(string script, Stream to, CancellationToken stop) =>
        to.WriteAsync(System.Text.Encoding.UTF8.GetBytes(script + "\n"), stop).AsTask();

    private static Stream Open(string name) => typeof(HostInstaller).Assembly.GetManifestResourceStream($"hosts/{name}")
        ?? throw new InvalidOperationException($"this build of orch does not contain {name}");
}
