using System.Buffers.Binary;
using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>Inspects a host, installs orch on it, and removes it, with the scripts that this program contains.</summary>
internal static class HostInstaller
{
    /// <param name="path">The program to install; null: this one.</param>
    internal static HostProgram Program(string? path)
    {
        var program = path ?? Environment.ProcessPath ?? throw new CommandException(
            "the path of the running program is unknown: name an orch binary with --program");
        if (path is null && File.Exists(Path.Combine(AppContext.BaseDirectory, "orch.dll")))
            throw new CommandException(
                "this build of orch needs .NET, which other hosts do not have: name a release binary with --program");
        using var file = File.OpenRead(program);
        var machine = MachineOf(file) ?? throw new CommandException($"{program} is not a Linux program for x86-64 or arm64");
        file.Position = 0;
        return new HostProgram(program, Convert.ToHexStringLower(SHA256.HashData(file)), machine);
    }

    /// <summary>Reads <c>e_machine</c> from the program's header, see elf(5).</summary>
    private static string? MachineOf(Stream program)
    {
        Span<byte> header = stackalloc byte[20];
        if (program.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) < header.Length || !header.StartsWith("\u007fELF"u8))
            return null;
        return BinaryPrimitives.ReadUInt16LittleEndian(header[18..]) switch { 62 => "x86_64", 183 => "aarch64", _ => null };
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

    internal static Task<string> InstallAsync(SshHost host, RemoteHostFacts facts, HostProgram program, CancellationToken stop) =>
        host.RunAsync("the installation", Unpacking(facts, "install.sh --quiet"), input => PackAsync(input, program, stop), stop);

    /// <summary>Removes orch and all its data from the host.</summary>
    internal static Task<string> PurgeAsync(SshHost host, RemoteHostFacts facts, CancellationToken stop) =>
        host.RunAsync("the removal", Unpacking(facts, "wipe.sh"), input => PackAsync(input, program: null, stop), stop);

    /// <summary>Writes the scripts and their files as a compressed archive.</summary>
    internal static async Task PackAsync(Stream to, HostProgram? program, CancellationToken stop)
    {
        await using var packed = new GZipStream(to, CompressionLevel.Fastest, leaveOpen: true);
        await using var archive = new TarWriter(packed);
        foreach (var name in (string[])
            ["install.sh", "lifecycle.sh", "wipe.sh", "orch.service", "orch-containers.service", "daemon.json", "orch.ufw", "orch.xml"])
        {
            await using var content = Open(name);
            await archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content }, stop);
        }

        if (program is null)
            return;
        await using var binary = File.OpenRead(program.Path);
        await archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, "orch") { DataStream = binary }, stop);
    }

    /// <summary>The command that unpacks the archive from its input, and runs one of its scripts as root.</summary>
    private static string Unpacking(RemoteHostFacts facts, string script) =>
        $"folder=$(mktemp -d) && trap 'rm -rf \"$folder\"' EXIT && tar -xzf - -C \"$folder\" && {facts.Sudo}sh \"$folder\"/{script}";

    private static async Task SendAsync(string resource, Stream to, CancellationToken stop)
    {
        await using var content = Open(resource);
        await content.CopyToAsync(to, stop);
    }

    private static Stream Open(string name) => typeof(HostInstaller).Assembly.GetManifestResourceStream($"hosts/{name}")
        ?? throw new InvalidOperationException($"this build of orch does not contain {name}");
}
