using System.Text;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Fuzz;

/// <summary>Makes an input from a seed: one of the samples with a few random changes.</summary>
/// <param name="samples">Valid inputs of the parser.</param>
/// <param name="words">Parts of its grammar, which random bytes would seldom give.</param>
internal sealed class Mutator(IReadOnlyList<byte[]> samples, IReadOnlyList<string> words)
{
    private const int MaxBytes = 64 << 10;

    private static readonly byte[] EdgeBytes = [0, 1, 2, 3, 4, 5, 7, 8, 16, 63, 64, 0x7f, 0x80, 0xc0, 0xfe, 0xff];

    private static readonly string[] EdgeTexts =
    [
        "\n", "\r", "\r\n", "\t", " ", "\v", "\\", "\"", "'", "0", "-1", "65536", "2147483648", "9223372036854775807",
        "99999999999999999999999999999", "é", "😀", "\u00a0", "\u2028", "\ufeff",
    ];

    internal byte[] Create(ulong seed)
    {
        var random = new SeededRandom(seed);
        var input = Pick(samples, random).ToList();
        for (var left = 1 << random.Below(4); left > 0; left--)
            Change(input, random);
        return [.. input.Take(MaxBytes)];
    }

    private void Change(List<byte> input, SeededRandom random)
    {
        var at = random.Below(input.Count + 1);
        var length = Math.Min(1 + random.Below(random.Chance(80) ? 8 : 100), input.Count - at);
        switch (random.Below(words.Count > 0 ? 14 : 9))
        {
            case 0 when length > 0:
                input[at] ^= (byte)(1 << random.Below(8));
                break;
            case 1 or 2 or 3 when length > 0:
                input[at] = words.Count > 0 && random.Chance(90) ? (byte)(' ' + random.Below(95)) : Pick(EdgeBytes, random);
                break;
            case 4:
                input.RemoveRange(at, random.Chance(10) ? input.Count - at : length);
                break;
            case 5: // many repetitions show work that grows faster than the input, and recursion without a limit
                var part = words.Count > 0 && random.Chance(50) ? Word(random) : [.. input.GetRange(at, length)];
                input.InsertRange(at, Enumerable.Repeat(part, random.Chance(5) ? random.Below(3000) : 2).SelectMany(bytes => bytes));
                break;
            case 6:
                var other = Pick(samples, random);
                input.InsertRange(at, other.Skip(random.Below(other.Length + 1)).Take(1 + random.Below(100)));
                break;
            case 7 or 8:
                input.RemoveRange(at, length);
                input.InsertRange(at, Enumerable.Repeat(Pick(EdgeBytes, random), length));
                break;
            case 9 or 10:
                input.InsertRange(at, Word(random));
                break;
            default: // a whole word for another one, so that the text around it stays valid
                var start = input.Count == 0 ? 0 : input.FindLastIndex(Math.Max(at - 1, 0), IsBlank) + 1;
                var end = input.FindIndex(start, IsBlank) is >= 0 and var blank ? blank : input.Count;
                input.RemoveRange(start, end - start);
                input.InsertRange(start, Word(random));
                break;
        }
    }

    private byte[] Word(SeededRandom random) =>
        Encoding.UTF8.GetBytes(Pick(words.Count > 0 && random.Chance(75) ? words : EdgeTexts, random));

    private static bool IsBlank(byte b) => b is (byte)' ' or (byte)'\n';

    private static T Pick<T>(IReadOnlyList<T> from, SeededRandom random) => from[random.Below(from.Count)];
}
