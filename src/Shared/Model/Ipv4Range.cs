namespace Orchestrator.Shared.Model;

/// <summary>An IPv4 address range with both of its ends, in host byte order. It is empty if the first address is above the last.</summary>
/// <remarks>The address pools of managers and hosts both allocate round-robin through a list of ranges.</remarks>
public readonly record struct Ipv4Range(uint First, uint Last)
{
    public bool Contains(uint address) => address >= First && address <= Last;

    /// <summary>The lowest address that is not used; null if there is none.</summary>
    public uint? FindFree(IReadOnlySet<uint> used)
    {
        for (ulong address = First; address <= Last; address++)
        {
            if (!used.Contains((uint)address))
                return (uint)address;
        }

        return null;
    }

    /// <summary>The address after another: the next in its range, or the first of the next range. Null if no range has it.</summary>
    public static uint? Next(IReadOnlyList<Ipv4Range> ranges, uint address) => IndexOf(ranges, address) is not { } at ? null
        : address < ranges[at].Last ? address + 1
        : ranges[(at + 1) % ranges.Count].First;

    /// <summary>One round through all ranges, from <paramref name="start"/>; from the first range if no range has that address.</summary>
    public static IReadOnlyList<Ipv4Range> Rotate(IReadOnlyList<Ipv4Range> ranges, uint start)
    {
        if (IndexOf(ranges, start) is not { } at)
            return ranges;
        Ipv4Range[] skipped = start > ranges[at].First ? [ranges[at] with { Last = start - 1 }] : [];
        return [ranges[at] with { First = start }, .. ranges.Skip(at + 1), .. ranges.Take(at), .. skipped];
    }

    private static int? IndexOf(IReadOnlyList<Ipv4Range> ranges, uint address)
    {
        for (var i = 0; i < ranges.Count; i++)
        {
            if (ranges[i].Contains(address))
                return i;
        }

        return null;
    }
}
