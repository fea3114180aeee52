using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Orchestrator.Manager.State.Commands;

/// <summary>
/// Identifies the proposal that an entry belongs to: the random number of the proposing process, and its count of proposals.
/// </summary>
internal readonly record struct ProposalTag(ulong Process, ulong Number);

/// <summary>A log entry's bytes: format 1, the proposer's tag (two big-endian numbers), the command's JSON.</summary>
internal static class EntryCodec
{
    private const byte Format = 1;
    /// <summary>Later formats will use numbers up to this one. Data that begins with another byte is not an entry.</summary>
    private const byte Latest = 31;

    private const int HeaderLength = 17;

    /// <summary>The member of the command's JSON that holds the number of the rules by which it is applied.</summary>
    internal const string RulesMember = "Rules";

    internal static byte[] Write(ProposalTag tag, Command command) => Write(tag, StateJson.Command.Write(command), rules: 0);

    /// <summary>As <see cref="Write(ProposalTag, Command)"/>, for a command that arrived as JSON.</summary>
    /// <param name="json">A JSON object.</param>
    /// <param name="rules">Written as the object's last member: readers take it even if the object has such a member already.</param>
    internal static byte[] Write(ProposalTag tag, ReadOnlySpan<byte> json, int rules)
    {
        var end = rules == 0 ? "" : $",\"{RulesMember}\":{rules.ToString(CultureInfo.InvariantCulture)}}}";
        var open = rules == 0 ? json : json[..json.LastIndexOf((byte)'}')];
        var entry = new byte[HeaderLength + open.Length + end.Length];
        Head(tag, entry);
        open.CopyTo(entry.AsSpan(HeaderLength));
        Encoding.ASCII.GetBytes(end, entry.AsSpan(HeaderLength + open.Length));
        return entry;
    }

    /// <summary>Whether a later codec wrote the entry.</summary>
    internal static bool IsNewer(ReadOnlySpan<byte> entry) => entry.Length >= HeaderLength && entry[0] is > Format and <= Latest;

    /// <summary>An empty tag if the entry has another format.</summary>
    internal static ProposalTag ReadTag(ReadOnlySpan<byte> entry) => entry.Length < HeaderLength || entry[0] != Format
        ? default
        : new(BinaryPrimitives.ReadUInt64BigEndian(entry[1..]), BinaryPrimitives.ReadUInt64BigEndian(entry[9..]));

    /// <exception cref="JsonException">The entry was not written by this codec, or holds a command that this release does not
    /// know.</exception>
    internal static Command ReadCommand(ReadOnlySpan<byte> entry)
    {
        if (entry.Length < HeaderLength || entry[0] != Format)
            throw new JsonException($"a log entry of {entry.Length} bytes is not of format {Format}");
        return StateJson.Command.Read(entry[HeaderLength..]) ?? throw new JsonException(
            "a log entry holds no command");
    }

    /// <summary>The command's JSON.</summary>
    internal static ReadOnlyMemory<byte> CommandText(ReadOnlyMemory<byte> entry) =>
        entry.Length < HeaderLength ? default : entry[HeaderLength..];

    private static void Head(ProposalTag tag, Span<byte> header)
    {
        header[0] = Format;
        BinaryPrimitives.WriteUInt64BigEndian(header[1..], tag.Process);
        BinaryPrimitives.WriteUInt64BigEndian(header[9..], tag.Number);
    }
}
