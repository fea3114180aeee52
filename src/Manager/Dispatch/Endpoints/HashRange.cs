using System.Numerics;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>
/// One of 2^<see cref="Bits"/> equal ranges of hashes. A node gets the backends whose hash is in the same range as its own. So every leader
/// finds the same subsets, each backend is in exactly one, and a backend or a node that comes or goes changes no other subset.
/// </summary>
/// <param name="First">The lowest hash of the range.</param>
internal readonly record struct HashRange(int Bits, uint First)
{
    /// <summary>The least number of slots for each range, on average.</summary>
    internal const int MinSlots = 64;

    /// <summary>The least number of nodes for each range, on average. With fewer, the load of the ranges would differ too much.</summary>
    internal const int MinNodes = 32;

    /// <summary>The least number of serving tasks for each range, on average. A range is then empty with a probability of e^-24.</summary>
    private const int MinServing = 24;

    internal static HashRange All => default;

    /// <summary>The number of slots decides while most tasks serve. It stays the same during an update or a restart.</summary>
    internal static int BitsFor(int slots, int serving, int nodes) =>
        Math.Min(Log2(Math.Min(slots / MinSlots, serving / MinServing)), MaxBitsFor(nodes));

    internal static int MaxBitsFor(int nodes) => Log2(nodes / MinNodes);

    internal static HashRange Around(uint hash, int bits) => new(bits, hash & ~(uint.MaxValue >> bits));

    /// <summary>FNV-1a with the finalizer of MurmurHash3. It is the same in every process, which a string's own hash code is not.</summary>
    internal static uint Hash(string id)
    {
        var hash = 2166136261;
        foreach (var c in id)
            hash = (hash ^ c) * 16777619;
        hash = (hash ^ (hash >> 16)) * 0x85ebca6b;
        hash = (hash ^ (hash >> 13)) * 0xc2b2ae35;
        return hash ^ (hash >> 16);
    }

    internal bool Contains(uint hash) => Around(hash, Bits) == this;

    private static int Log2(int count) => BitOperations.Log2((uint)count);
}
