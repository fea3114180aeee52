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
        var text = await host.RunScriptAsync("inspecting the host", HostScripts.Read("look.sh"), stop);
        try
        {
            return RemoteHostFacts.Parse(text);
        }
        catch (FormatException e)
        {
            throw new CommandException($"{host.Name}: {e.Message}; it printed: {text.Trim()}");
        }
    }

    /// <summary>Sends the file with the scripts that install it. The server removes them if the login ends before they are used.</summary>
    internal static async Task UploadAsync(SshHost host, ReleaseSource release, ReleaseFile file, CancellationToken stop)
    {
        await using var content = File.OpenRead(await release.FetchAsync(file, stop));
        await RemoteJob.UploadAsync(host, to => PackAsync(to, content, file.Format, stop), stop);
    }

    /// <summary>
    /// Installs or upgrades orch from the upload, also after an interrupted attempt. The daemon then runs the file's program.
    /// </summary>
    /// <returns>A sentence with the version that runs.</returns>
    internal static Task<string> InstallUploadAsync(SshHost host, ReleaseFile file, CancellationToken stop) =>
        RemoteJob.RunAsync(host, "the installation", $"install-upload.sh {UploadName(file.Format)} {file.Sha256} {file.ProgramDigest}", stop);

    /// <inheritdoc cref="InstallUploadAsync"/>
    internal static async Task<string> InstallAsync(SshHost host, ReleaseSource release, ReleaseFile file, CancellationToken stop)
    {
        await UploadAsync(host, release, file, stop);
        return await InstallUploadAsync(host, file, stop);
    }

    /// <summary>Removes orch and all its data from the host.</summary>
    internal static async Task<string> PurgeAsync(SshHost host, CancellationToken stop)
    {
        await RemoteJob.UploadAsync(host, to => PackAsync(to, upload: null, format: null, stop), stop);
        return await RemoteJob.RunAsync(host, "the removal", "wipe.sh", stop);
    }

    /// <summary>Lets the installed program try namespaces, cgroups, overlays and networks.</summary>
    /// <exception cref="CommandException">The host cannot run containers.</exception>
    internal static async Task CheckAsync(SshHost host, CancellationToken stop)
    {
        var output = await host.RunScriptAsync("the check of the host", """
            root=$(orch -H unix:///run/orch/orch.sock info --format '{{.DockerRootDir}}') || exit
            orch system check --data-root "$root" | sed -n '/^[a-z]/h; G; /\nmissing/P'
            """, stop);
        if (output.Trim().Length > 0)
            throw new CommandException($"{host.Name}: it cannot run containers, as 'orch system check' there says:\n{output.TrimEnd()}");
    }

    /// <summary>Installs wireguard-go if the host cannot make a tunnel without it. Returns whether it has done so.</summary>
    /// <exception cref="CommandException">The host has no WireGuard.</exception>
    internal static async Task<bool> ProvideWireGuardAsync(SshHost host, CancellationToken stop)
    {
        var output = await host.RunScriptAsync("the check of WireGuard", $$"""
            if [ -d /sys/module/wireguard ] || command -v wireguard-go >/dev/null; then exit; fi
            if orch system check 2>/dev/null | grep -q '^ok *WireGuard'; then exit; fi
            trap '' HUP
            note() { echo "$*" >&2; }
            fail() { echo "$*"; exit 1; }
            {{HostScripts.Read("dependencies.sh")}}
            install_packages wireguard-go wireguard-go </dev/null
            if command -v wireguard-go >/dev/null; then echo installed; else echo missing; fi
            """, stop);
        return output.Trim() == "missing"
            ? throw new CommandException($"{host.Name}: the cluster encrypts with WireGuard, but this kernel has no module wireguard, and "
                + "the package wireguard-go cannot be installed: install either of them there")
            : output.Trim() == "installed";
    }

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
}
