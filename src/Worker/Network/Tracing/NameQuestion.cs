using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Text;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>The parts of a stub resolver that need no socket: hosts(5), the search list of resolv.conf(5), and RFC 1035.</summary>
internal static class NameQuestion
{
    internal const ushort TypeA = 1;
    internal const ushort TypeAaaa = 28;
    internal const int HeaderLength = 12;

    internal static List<string> FromHostsFile(string text, string name) =>
    [
        .. text.Split('\n').Select(line => line.Split('#')[0].Split((char[])[' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words.Skip(1).Contains(name, StringComparer.OrdinalIgnoreCase) && AddressText.TryRead(words[0], out _))
            .Select(words => words[0]).Distinct(StringComparer.Ordinal),
    ];

    /// <summary>The names that a program asks for, in order.</summary>
    internal static IEnumerable<string> Candidates(string name, ResolverFile resolver)
    {
        if (name.EndsWith('.'))
            return [name[..^1]];
        var option = resolver.Options.LastOrDefault(one => one.StartsWith("ndots:", StringComparison.Ordinal));
        var dots = int.TryParse(option?["ndots:".Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var given) ? given : 1;
        var searched = resolver.Search.Select(domain => $"{name}.{domain.TrimEnd('.')}").Where(NetworkProbe.IsName);
        return name.Count(c => c == '.') >= dots ? searched.Prepend(name) : searched.Append(name);
    }

    internal static byte[] Write(ushort id, string name, ushort type) =>
    [
        (byte)(id >> 8), (byte)id, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0,
        .. name.Split('.').SelectMany(label => Encoding.ASCII.GetBytes(label).Prepend((byte)label.Length)),
        0, (byte)(type >> 8), (byte)type, 0, 1,
    ];

    /// <summary>Reads the response to a query. One that is cut off gives the addresses that it has in full.</summary>
    internal static (LookupOutcome Outcome, List<string> Addresses) Read(ReadOnlySpan<byte> response, int queryLength)
    {
        var addresses = new List<string>();
        if (response.Length < HeaderLength || (response[3] & 0xf) is not (0 or 3))
            return (LookupOutcome.UpstreamFailed, addresses);
        if ((response[3] & 0xf) == 3)
            return (LookupOutcome.NotFound, addresses);
        var at = queryLength;
        for (int left = BinaryPrimitives.ReadUInt16BigEndian(response[6..]); left > 0; left--)
        {
            while (at < response.Length && response[at] is > 0 and < 0xc0)
                at += response[at] + 1;
            at += at < response.Length && response[at] > 0 ? 2 : 1;
            if (at + 10 > response.Length)
                break;
            var (type, length) =
                (BinaryPrimitives.ReadUInt16BigEndian(response[at..]), BinaryPrimitives.ReadUInt16BigEndian(response[(at + 8)..]));
            at += 10 + length;
            if (at <= response.Length && (type, length) is (TypeA, 4) or (TypeAaaa, 16))
                addresses.Add(new IPAddress(response[(at - length)..at]).ToString());
        }

        return (addresses.Count > 0 ? LookupOutcome.Found : LookupOutcome.NoAddress, addresses);
    }
}
