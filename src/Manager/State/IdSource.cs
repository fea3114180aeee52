using System.Buffers.Binary;
using System.Security.Cryptography;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State;

/// <summary>Fills a span with random bytes: from the kernel in the product, from a seed in the simulation.</summary>
public delegate void RandomFill(Span<byte> bytes);

/// <summary>Draws numbers from random bytes.</summary>
internal static class RandomNumbers
{
    internal static ulong Number(this RandomFill random)
    {
        Span<byte> bytes = stackalloc byte[8];
        random(bytes);
        return BinaryPrimitives.ReadUInt64BigEndian(bytes);
    }

    /// <summary>In [0, 1).</summary>
    internal static double Fraction(this RandomFill random) => (random.Number() >> 11) / (double)(1UL << 53);
}

/// <summary>Makes ids for new objects.</summary>
internal sealed class IdSource(RandomFill random)
{
    internal static IdSource FromSystem { get; } = new(RandomNumberGenerator.Fill);

    internal string Next()
    {
        Span<byte> bytes = stackalloc byte[17];
        random(bytes);
        return IdText.Cluster(bytes);
    }

    internal TaskId NextTask() => new(Next());
}
