using System.Globalization;

namespace Orchestrator.Shared.Networking;

/// <summary>A network's MTU, as set by an option of the network.</summary>
public static class NetworkMtu
{
    /// <summary>A path that carries only smaller packets through a tunnel is broken, and lowers the MTU of no network.</summary>
    public const int MinOfPath = 500;

    public const string Option = "com.docker.network.driver.mtu";

    /// <summary>The smallest MTU that IPv4 allows (RFC 791).</summary>
    private const int Min = 68;
    private const int Max = 65_535;

    /// <summary>Null: the option is absent or not an MTU, and each host chooses.</summary>
    public static int? FromOptions(IReadOnlyDictionary<string, string> options) =>
        options.TryGetValue(Option, out var text) ? Parse(text) : null;

    /// <summary>An error for the option's value; null when it is valid.</summary>
    public static string? Problem(string text) => Parse(text) is null ? $"'{text}' is not an MTU between {Min} and {Max}" : null;

    private static int? Parse(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var mtu) && mtu is >= Min and <= Max ? mtu : null;
}
