using System.Globalization;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon;

/// <summary>An address range for the subnets of networks.</summary>
/// <param name="Size">The prefix length of the subnets.</param>
internal sealed record AddressRange(string Base, uint Size);

/// <summary>Parses <c>base=10.0.0.0/8,size=24</c> and plain CIDR.</summary>
internal static class AddressPoolParser
{
    internal static AddressRange? Parse(string text)
    {
        string? range = null;
        uint size = 24;
        foreach (var part in text.Split(','))
        {
            if (part.StartsWith("base=", StringComparison.Ordinal))
                range = part["base=".Length..];
            else if (part.StartsWith("size=", StringComparison.Ordinal)
                && uint.TryParse(part["size=".Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var given))
                size = given;
            else if (part.Contains('/', StringComparison.Ordinal) && !part.Contains('=', StringComparison.Ordinal))
                range = part;
            else
                return null;
        }

        return range is not null && AddressText.TryReadNetwork(range, out var prefix)
            && prefix.BaseAddress.AddressFamily == AddressFamily.InterNetwork
            && size >= prefix.PrefixLength && size <= 29
            ? new(range, size)
            : null;
    }
}
