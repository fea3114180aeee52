using System.Buffers;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>
/// The keys that detach a client from a terminal while its program runs on: <c>ctrl-p,ctrl-q</c> by default. Keys that may begin the
/// sequence are held back until the next keys decide.
/// </summary>
public sealed class DetachKeys
{
    public const string Default = "ctrl-p,ctrl-q";

    private readonly byte[] sequence;
    private int matched;

    private DetachKeys(byte[] sequence) => this.sequence = sequence;

    /// <summary>
    /// Reads single characters and <c>ctrl-X</c> (X of a-z @ [ \ ] ^ _) with commas between; null or empty is the default.
    /// </summary>
    /// <returns>The keys, or null and an error.</returns>
    public static (DetachKeys? Keys, string? Error) Parse(string? text)
    {
        var codes = new List<byte>();
        foreach (var key in (string.IsNullOrEmpty(text) ? Default : text).Split(','))
        {
            if (Code(key) is not { } code)
                return (null, $"Invalid detach keys ({text}) provided: '{key}' is not a character or ctrl- and one of a-z @ [ \\ ] ^ _");
            codes.Add(code);
        }

        return (new DetachKeys([.. codes]), null);
    }

    /// <summary>
    /// Passes on typed keys that do not belong to the sequence. True once the sequence is complete; the keys after it are dropped.
    /// </summary>
    public bool Take(ReadOnlySpan<byte> typed, IBufferWriter<byte> through)
    {
        foreach (var key in typed)
        {
            // The held-back keys no longer match the sequence. Pass them on, except for a tail that could start a new match.
            while (matched > 0 && key != sequence[matched])
            {
                var kept = Overlap(matched);
                through.Write(sequence.AsSpan(0, matched - kept));
                matched = kept;
            }

            if (key != sequence[matched])
                through.Write([key]);
            else if (++matched == sequence.Length)
                return true;
        }

        return false;
    }

    /// <summary>
    /// The length of the longest proper suffix of the first <paramref name="length"/> keys that is also a prefix of the sequence.
    /// </summary>
    private int Overlap(int length)
    {
        for (var kept = length - 1; kept > 0; kept--)
        {
            if (sequence.AsSpan(length - kept, kept).SequenceEqual(sequence.AsSpan(0, kept)))
                return kept;
        }

        return 0;
    }

    private static byte? Code(string key) => key switch
    {
        [var one] when one < 128 => (byte)one,
        "DEL" => 127,
        ['c', 't', 'r', 'l', '-', var letter and >= 'a' and <= 'z'] => (byte)(letter - 'a' + 1),
        "ctrl-@" => 0,
        ['c', 't', 'r', 'l', '-', var other and >= '[' and <= '_'] => (byte)(other - '[' + 27),
        _ => null,
    };
}
