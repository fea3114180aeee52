using System.Formats.Tar;
using System.IO.Compression;
using Orchestrator.Cli.Commands.Releases;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>Inspects a host, installs orch on it, and removes it, with the scripts that this program contains.</summary>
internal static class HostInstaller
{
    private static readonly string[] Resources =
    [
        "install-upload.sh", "install.sh", "dependencies.sh", "lifecycle.sh", "wipe.sh",
        "orch.service", "orch-containers.service", "vpn.conf", "daemon.json", "orch.ufw", "orch.xml", "needrestart",
    ];

    internal static async Task<RemoteHostFacts> InspectAsync(SshHost host, CancellationToken stop)
    {
        var text = await host.RunScriptAsync("looking at the host", HostScripts.Read("look.sh"), stop);
        try
        {
            return RemoteHostFacts.Parse(text);
        }
        catch (FormatException e)
        {
            throw new CommandException($"{host.Name}: {e.Message}; it printed: {text.Trim()}");
        }
    }

    /// <summary>
    /// Installs or upgrades orch, also after an interrupted attempt. The daemon then runs the file's program. Once the upload is complete,
    /// the installation runs to its end even if the connection is lost.
    /// </summary>
    /// <returns>A sentence with the version that runs.</returns>
    internal static async Task<string> InstallAsync(
        SshHost host, RemoteHostFacts facts, ReleaseSource release, ReleaseFile file, CancellationToken stop)
    {
        // The file is opened here, because an error while the input is written would pass for a closed connection.
        await using var content = File.OpenRead(await release.FetchAsync(file, stop));
        var command = Unpacking(facts, $"install-upload.sh {UploadName(file.Format)} {file.Sha256} {file.ProgramDigest}");
        var output = await host.RunAsync("the installation", command, to => PackAsync(to, content, file.Format, stop), stop);
        return output.Trim().Split('\n')[^1]; // a login script may print lines of its own
    }

    /// <summary>Removes orch and all its data from the host.</summary>
    internal static Task<string> PurgeAsync(SshHost host, RemoteHostFacts facts, CancellationToken stop) =>
        host.RunAsync("the removal", Unpacking(facts, "wipe.sh"), input => PackAsync(input, upload: null, format: null, stop), stop);

    /// <summary>Writes the scripts and their files as a compressed archive, and then the package or program.</summary>
    internal static async Task PackAsync(Stream to, Stream? upload, PackageFormat? format, CancellationToken stop)
    {
        var level = format is null ? CompressionLevel.Fastest : CompressionLevel.NoCompression; // a package is compressed already
        await using var packed = new GZipStream(to, level, leaveOpen: true);
        await using var archive = new TarWriter(packed);
        foreach (var name in Resources)
        {
            await using var content = HostScripts.Open(name);
            await archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content }, stop);
        }

        if (upload is not null)
            await archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, UploadName(format)) { DataStream = upload }, stop);
    }

    private static string UploadName(PackageFormat? format) => format switch
    {
        PackageFormat.Deb => "orch.deb",
        PackageFormat.Rpm => "orch.rpm",
        PackageFormat.Tarball => "orch.tar.gz",
        _ => "orch",
    };

    /// <summary>
    /// The command that unpacks the archive from its input, and runs one of its scripts as root. The script has a session of its own, so
    /// the end of the login sends it no signal. /tmp is often in memory, hence /var/tmp. -m ignores the laptop's clock.
    /// </summary>
    private static string Unpacking(RemoteHostFacts facts, string script) =>
        $"{facts.Sudo}setsid -w sh -c 'folder=$(mktemp -d /var/tmp/orch-upload.XXXXXX) && trap \"rm -rf $folder\" EXIT"
            + $" && tar -xzmf - -C $folder && sh $folder/{script}'";
}
