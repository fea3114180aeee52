using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Daemon;

/// <summary>An address range for the subnets of networks.</summary>
/// <param name="Size">The prefix length of the subnets.</param>
internal sealed record AddressRange(string Base, uint Size);

/// <summary>Parses <c>base=10.0.0.0/8,size=24</c> and plain CIDR.</summary>
internal static class AddressPoolParser
{
    /// <summary>Reads a pool of the cluster, which is IPv4.</summary>
    internal static AddressRange? Parse(string text) => ParseLocal(text) is { } pool && !pool.Base.Contains(':') ? pool : null;

    /// <summary>Reads a pool of the host's own networks, of either family.</summary>
    internal static AddressRange? ParseLocal(string text)
    {
        string? range = null;
        var size = text.Contains(':') ? 64u : 24u;
        foreach (var part in CsvField.Split(text))
        {
            if (part is { Key: "base", Value: not null } || (part.Value is null && part.Text.Contains('/', StringComparison.Ordinal)))
                range = part.Value ?? part.Text;
            else if (part.Key == "size" && uint.TryParse(part.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var given))
                size = given;
            else
                return null;
        }

        if (!AddressText.TryReadNetwork(range, out var prefix) || size < prefix.PrefixLength || prefix.BaseAddress.IsIPv6LinkLocal)
            return null;
        return (range.Contains(':') ? size <= 125 && SubnetPlan.IsUsable(prefix) : size <= 29) ? new(range, size) : null;
    }
}
