using System.Buffers.Text;
using System.Collections.Immutable;
using System.Globalization;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>Parses the kernel's counters (cgroup-v1, cgroup-v2.rst, proc_pid_net(5)).</summary>
public static class CgroupStatParser
{
    /// <summary>Lines of a name and a number; other lines are skipped.</summary>
    public static ImmutableDictionary<string, long> Pairs(string? text)
    {
        var pairs = ImmutableDictionary.CreateBuilder<string, long>(StringComparer.Ordinal);
        foreach (var line in (text ?? "").Split('\n'))
        {
            var words = line.Split(' ');
            if (words.Length == 2 && Number(words[1]) is { } value)
                pairs[words[0]] = value;
        }
        return pairs.ToImmutable();
    }

    /// <summary>The number after a name in such lines, found without allocating. With an empty name, the number that is the text.</summary>
    public static long? Value(ReadOnlySpan<byte> text, ReadOnlySpan<byte> name)
    {
        foreach (var range in text.Split((byte)'\n'))
        {
            var line = text[range];
            if (line.StartsWith(name) && (name.IsEmpty || line[name.Length..].StartsWith((byte)' ')))
                return Utf8Parser.TryParse(line[name.Length..].TrimStart((byte)' '), out long value, out _) ? value : null;
        }
        return null;
    }

    /// <summary>A number; null for <c>max</c> and for absent text.</summary>
    public static long? Number(string? text) =>
        long.TryParse((text ?? "").AsSpan().Trim(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>Reads v1's counters, which have lines such as <c>8:0 Read 4096</c> in one file for bytes and one for operations.</summary>
    public static ImmutableArray<BlockIoCounters> LegacyIo(string? bytes, string? operations)
    {
        var counts = new SortedDictionary<(long, long), BlockIoCounters>();
        foreach (var (device, word, value) in LegacyLines(bytes))
            Change(device, c => word == "Read" ? c with { ReadBytes = value } : c with { WrittenBytes = value });
        foreach (var (device, word, value) in LegacyLines(operations))
            Change(device, c => word == "Read" ? c with { Reads = value } : c with { Writes = value });
        return [.. counts.Values];

        void Change((long Major, long Minor) device, Func<BlockIoCounters, BlockIoCounters> with) =>
            counts[device] = with(counts.GetValueOrDefault(device) ?? new BlockIoCounters(device.Major, device.Minor, 0, 0, 0, 0));
    }

    /// <summary>Reads v2's io.stat, with lines such as <c>8:0 rbytes=1 wbytes=2 rios=3 wios=4 dbytes=5 dios=6</c>.</summary>
    public static ImmutableArray<BlockIoCounters> UnifiedIo(string? text)
    {
        var counts = ImmutableArray.CreateBuilder<BlockIoCounters>();
        foreach (var line in (text ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (Device(words[0]) is not var (major, minor))
                continue;
            long ValueOf(string key) => words.Where(w => w.StartsWith(key + "=", StringComparison.Ordinal))
                .Select(w => Number(w[(key.Length + 1)..]) ?? 0).FirstOrDefault();
            counts.Add(new BlockIoCounters(major, minor, ValueOf("rbytes"), ValueOf("wbytes"), ValueOf("rios"), ValueOf("wios")));
        }
        return counts.ToImmutable();
    }

    /// <summary>Reads /proc/PID/net/dev: two lines of headings, then a name, a colon and sixteen numbers on each line.</summary>
    public static ImmutableArray<InterfaceCounters> Interfaces(string? text)
    {
        var counts = ImmutableArray.CreateBuilder<InterfaceCounters>();
        foreach (var line in (text ?? "").Split('\n').Skip(2))
        {
            var colon = line.IndexOf(':');
            if (colon < 0)
                continue;
            var name = line[..colon].Trim();
            long[] n = [.. line[(colon + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(w => Number(w) ?? 0)];
            if (name != "lo" && n.Length >= 12)
                counts.Add(new InterfaceCounters(name, n[0], n[1], n[2], n[3], n[8], n[9], n[10], n[11]));
        }
        return counts.ToImmutable();
    }

    private static IEnumerable<((long, long) Device, string Word, long Value)> LegacyLines(string? text)
    {
        foreach (var line in (text ?? "").Split('\n'))
        {
            if (line.Split(' ') is [var name, var word, var number] && (word is "Read" or "Write") && Device(name) is { } device
                && Number(number) is { } value)
                yield return (device, word, value);
        }
    }

    private static (long Major, long Minor)? Device(string text) =>
        text.Split(':') is [var major, var minor] && Number(major) is { } a && Number(minor) is { } b ? (a, b) : null;
}
