using System.Globalization;
using System.Security.Cryptography;

namespace Orchestrator.Tests.Unit.Fuzz;

/// <summary>
/// Gives mutated inputs to a parser. It must return or throw its own error, and allocate in proportion to the input. The seeds are the same
/// in every run, unless <c>ORCH_FUZZ=N</c> asks for N times as many new ones or <c>ORCH_FUZZ_SEED</c> names the first.
/// </summary>
/// <param name="Parse">Parses an input and uses the result. It may assert more.</param>
internal sealed record Fuzzer(string Name, Mutator Mutator, Action<byte[]> Parse)
{
    private const int MaxFaults = 10;

    /// <summary>The type of the parser's own error; null if it throws none.</summary>
    internal Type? Error { get; init; }

    /// <summary>The bytes that may be allocated for an input.</summary>
    internal Func<byte[], long> MaxAllocation { get; init; } = input => (1 << 20) + (1000L * input.Length);

    /// <summary>Fails with the shortest input for each kind of fault.</summary>
    internal void Run(int inputs)
    {
        var times = Variable("ORCH_FUZZ");
        var first = Variable("ORCH_FUZZ_SEED") ?? (times is null ? 0 : BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)));
        var (count, faults) = ((ulong)inputs * (times ?? 1), new Dictionary<string, (int Length, string Report)>(StringComparer.Ordinal));
        for (var i = 0UL; i < count; i++)
        {
            var input = Mutator.Create(unchecked(first + i));
            if (FindFault(input) is var (kind, detail) && !(faults.TryGetValue(kind, out var known) && known.Length <= input.Length))
                faults[kind] = (input.Length, $"ORCH_FUZZ_SEED={unchecked(first + i)}: {detail}\ninput: {Show(input)}");
        }

        if (times is not null)
            TestContext.Current.SendDiagnosticMessage($"{Name}: {count} inputs from the seed {first}, {faults.Count} kinds of faults");
        Assert.True(faults.Count == 0, string.Join("\n\n", faults.Values.Take(MaxFaults).Select(fault => fault.Report)));
    }

    /// <summary>Fails if this input shows a fault.</summary>
    internal void Check(byte[] input) => Assert.Null(FindFault(input)?.Detail);

    private (string Kind, string Detail)? FindFault(byte[] input)
    {
        try
        {
            // The first use of a type allocates its static tables, so a large amount counts only if it comes again.
            return Allocated(input) > MaxAllocation(input) && Allocated(input) is var again && again > MaxAllocation(input)
                ? ("allocation", $"{again} bytes were allocated for {input.Length}")
                : null;
        }
        catch (Exception e)
        {
            var frames = (e.StackTrace ?? "").Split('\n');
            var own = frames.FirstOrDefault(frame => frame.Contains("Orchestrator.", StringComparison.Ordinal));
            return ($"{e.GetType()} {frames[0]} {own}", $"{e.GetType()}: {e.Message}\n{frames[0]}\n{own}");
        }
    }

    private long Allocated(byte[] input)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            Parse(input);
        }
        catch (Exception e) when (e.GetType() == Error)
        {
            Assert.NotEmpty(e.Message);
        }

        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static ulong? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? ulong.Parse(text, CultureInfo.InvariantCulture) : null;

    private static string Show(byte[] input) =>
        string.Concat(input.Select(b => b is >= 0x20 and < 0x7f and not (byte)'\\' ? $"{(char)b}" : b == '\n' ? "\\n" : $"\\x{b:x2}"));
}
