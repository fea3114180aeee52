using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine;

/// <summary>Facts about the machine, read from <c>/proc</c>, <c>/etc</c> and <c>/sys</c> below a root directory.</summary>
internal sealed record MachineFacts
{
    public required string Hostname { get; init; }
    public required string KernelVersion { get; init; }

    /// <summary>The distribution's display name, <c>PRETTY_NAME</c> in os-release.</summary>
    public required string OperatingSystem { get; init; }

    public required string OsVersion { get; init; }

    /// <summary>As <c>uname -m</c>.</summary>
    public required string Architecture { get; init; }

    /// <summary>In bytes.</summary>
    public required long Memory { get; init; }

    /// <summary>On for the whole host, or for each of its links.</summary>
    public required bool Ipv4Forwarding { get; init; }

    internal static MachineFacts Read(string root = "/")
    {
        var release = OsRelease(ReadOrEmpty(root, "etc/os-release"));
        return new MachineFacts
        {
            Hostname = ReadOrEmpty(root, "proc/sys/kernel/hostname").Trim(),
            KernelVersion = ReadOrEmpty(root, "proc/sys/kernel/osrelease").Trim(),
            OperatingSystem = release.GetValueOrDefault("PRETTY_NAME") ?? release.GetValueOrDefault("NAME") ?? "Linux",
            OsVersion = release.GetValueOrDefault("VERSION_ID") ?? "",
            Architecture = HostPlatform.Machine,
            Memory = HostMemory.Read().Total,
            Ipv4Forwarding = new[] { "ip_forward", "conf/default/forwarding" }.Any(
                name => ReadOrEmpty(root, "proc/sys/net/ipv4/" + name).Trim() == "1"),
        };
    }

    /// <summary>os-release(5): shell assignments, quoted or not.</summary>
    internal static IReadOnlyDictionary<string, string> OsRelease(string text) => text.Split('\n')
        .Select(line => line.Trim().Split('=', 2))
        .Where(parts => parts.Length == 2 && !parts[0].StartsWith('#'))
        .GroupBy(parts => parts[0], StringComparer.Ordinal)
        .ToDictionary(group => group.Key, group => group.Last()[1].Trim('"', '\''), StringComparer.Ordinal);

    private static string ReadOrEmpty(string root, string path)
    {
        var full = Path.Combine(root, path);
        return File.Exists(full) ? File.ReadAllText(full) : "";
    }
}
