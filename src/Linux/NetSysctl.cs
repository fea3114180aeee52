using System.Net.Sockets;

namespace Orchestrator.Linux;

/// <summary>The settings below <c>/proc/sys/net</c>, where the kernel shows the calling thread's network namespace.</summary>
public static class NetSysctl
{
    private const string Root = "/proc/sys/net/";

    /// <summary>False if the kernel was built without IPv6, or started with <c>ipv6.disable=1</c>.</summary>
    public static bool HasIpv6 => Directory.Exists(Root + "ipv6/conf");

    /// <summary>The name of a setting of a link, or of <c>all</c> or <c>default</c>.</summary>
    public static string OfLink(string link, string setting, AddressFamily family = AddressFamily.InterNetwork) =>
        $"{Folder(family)}/{link}/{setting}";

    /// <summary>The links that have settings of the family, and <c>all</c> and <c>default</c>.</summary>
    public static IEnumerable<string> Links(AddressFamily family = AddressFamily.InterNetwork) =>
        Directory.EnumerateDirectories(Root + Folder(family)).Select(path => Path.GetFileName(path));

    /// <summary>Null if the setting does not exist, as for a link that is gone.</summary>
    public static string? Read(string name) => KernelFile.ReadOrNull(Root + name)?.Trim();

    /// <summary>Writes the value if the setting exists and has another one. Returns whether it has written.</summary>
    public static bool Ensure(string name, string value)
    {
        if (Read(name) is not { } now || now == value)
            return false;
        try
        {
            KernelFile.Write(Root + name, value);
            return true;
        }
        catch (LinuxException gone) when (gone.Errno == Errno.ENOENT)
        {
            return false; // the link was deleted after the read
        }
    }

    private static string Folder(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? "ipv6/conf" : "ipv4/conf";
}
