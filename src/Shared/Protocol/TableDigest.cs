using System.Buffers.Binary;
using System.Numerics;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The names and routes that a node still has from its last session, so that a leader sends only those that differ. The entries of each
/// list are divided into buckets by the hash of their keys. A bucket's checksum is the sum of a hash for each key and for each value.
/// </summary>
public sealed record TableDigest
{
    /// <summary>A list has a power of two of buckets, and at most so many.</summary>
    public const int MaxBuckets = 4096;

    /// <summary>The node's number in its overlay table. It has no routes to itself.</summary>
    public string Address { get => field ?? ""; init; } = "";

    /// <summary>Each bucket has its checksum: eight bytes, little-endian.</summary>
    public IReadOnlyList<NetworkBuckets> Networks { get; init => field = value ?? []; } = [];

    /// <summary>FNV-1a with the finalizer of SplitMix64. A value's hash has the hash of its key as the seed.</summary>
    public static ulong Hash(string text, ulong seed = 0xcbf29ce484222325)
    {
        foreach (var letter in text)
            seed = (seed ^ letter) * 0x100000001b3;
        seed = (seed ^ (seed >> 30)) * 0xbf58476d1ce4e5b9;
        seed = (seed ^ (seed >> 27)) * 0x94d049bb133111eb;
        return seed ^ (seed >> 31);
    }

    public static int Bucket(ulong keyHash, int buckets) => (int)(keyHash & (uint)(buckets - 1));

    /// <summary>Zero for checksums that no node would send.</summary>
    public static int CountBuckets(ReadOnlySpan<byte> checksums) =>
        checksums.Length / sizeof(ulong) is <= MaxBuckets and var count && BitOperations.IsPow2(count) ? count : 0;

    /// <param name="flags">One for each bucket; not zero if the node keeps its entries.</param>
    public static bool IsKept(ReadOnlySpan<byte> flags, string key) => !flags.IsEmpty && flags[Bucket(Hash(key), flags.Length)] != 0;

    public static ulong Checksum(ReadOnlySpan<byte> checksums, int bucket) =>
        BinaryPrimitives.ReadUInt64LittleEndian(checksums[(bucket * sizeof(ulong))..]);
}

/// <summary>Some bytes for each bucket of a network's names and of its routes: see <see cref="TableDigest"/>.</summary>
public sealed record NetworkBuckets
{
    [JsonPropertyName("NetworkID")] public required NetworkId NetworkId { get; init; }
    public byte[] Names { get => field ?? []; init; } = [];
    public byte[] Routes { get => field ?? []; init; } = [];
}
