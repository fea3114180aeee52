using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Cli.Commands.Releases;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>The facts that <c>look.sh</c> collected on a remote host.</summary>
internal sealed record RemoteHostFacts
{
    internal required string Kernel { get; init; }

    /// <summary>The CPU architecture as uname(1) names it, such as <c>x86_64</c>.</summary>
    internal required string Machine { get; init; }

    internal bool Systemd { get; init; }
    internal long FreeBytes { get; init; }

    /// <summary>The version of the installed orch; null if orch is not installed.</summary>
    internal string? Version { get; init; }

    /// <summary>The whole version of the installed package, which tells the builds of one version apart.</summary>
    internal string? Build { get; init; }

    /// <summary>The SHA-256 of the program that the daemon runs, in hexadecimal.</summary>
    internal string? Digest { get; init; }

    /// <summary>It belongs to a Debian package or an RPM.</summary>
    internal bool Packaged => Package is not null;

    /// <summary>The package that owns the installed program; null for a tarball, a bare program, or no installation.</summary>
    internal PackageFormat? Package { get; init; }

    /// <summary>The format that the host's package manager installs; null if the host has neither apt nor dnf.</summary>
    internal PackageFormat? PackageManager { get; init; }

    /// <summary>dpkg was interrupted while it installed orch.</summary>
    internal bool IsUnfinished { get; init; }

    /// <summary>An installation of orch is running, perhaps for a connection that has been lost.</summary>
    internal bool IsInstalling { get; init; }

    /// <summary>The program's file was replaced after the daemon had started.</summary>
    internal bool IsRestartPending { get; init; }

    /// <summary>Its daemon runs.</summary>
    internal bool Active { get; init; }

    /// <summary>Its daemon runs, but would not start after a reboot.</summary>
    internal bool IsDisabled { get; init; }

    /// <summary>The host name and the kernel's boot id, separated by a space. Hosts in containers share the id.</summary>
    internal string? Identity { get; init; }

    /// <summary>Ports that another program uses and that a node needs, such as <c>2377/tcp</c>.</summary>
    internal ImmutableArray<string> Busy { get; init; } = [];

    /// <summary>The programs that the installation needs and the host does not have.</summary>
    internal ImmutableArray<string> Lacking { get; init; } = [];

    /// <summary>Reads the lines <c>KEY=VALUE</c> of a script's output.</summary>
    internal static ILookup<string, string> ReadLines(string text) => text.Split('\n').Select(l => l.TrimEnd('\r').Split('=', 2))
        .Where(l => l.Length == 2).ToLookup(l => l[0], l => l[1], StringComparer.Ordinal);

    /// <exception cref="FormatException">The text is not the output of the script.</exception>
    internal static RemoteHostFacts Parse(string text)
    {
        var lines = ReadLines(text);
        return new RemoteHostFacts
        {
            Kernel = Needed("kernel"),
            Machine = Needed("machine"),
            Systemd = lines.Contains("systemd"),
            FreeBytes = long.TryParse(Needed("free"), NumberStyles.None, CultureInfo.InvariantCulture, out var kibibytes)
                ? kibibytes << 10
                : throw new FormatException("the free space cannot be read"),
            Version = lines["version"].FirstOrDefault()?.Split(' ')[^1],
            Build = lines["build"].FirstOrDefault(),
            Digest = lines["digest"].FirstOrDefault(),
            Package = Format("package"),
            PackageManager = Format("installer"),
            IsUnfinished = lines.Contains("unfinished"),
            IsInstalling = lines.Contains("installing"),
            IsRestartPending = lines.Contains("replaced"),
            Active = lines.Contains("active"),
            IsDisabled = lines.Contains("disabled"),
            Identity = lines["identity"].FirstOrDefault(),
            Busy = [.. lines["busy"]],
            Lacking = [.. lines["lacks"]],
        };

        PackageFormat? Format(string key) =>
            lines[key].FirstOrDefault() switch { "deb" => PackageFormat.Deb, "rpm" => PackageFormat.Rpm, _ => null };

        string Needed(string key) => lines[key].FirstOrDefault() ?? throw new FormatException($"the host did not report its '{key}'");
    }
}
