using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Oci;

/// <summary>The flags of <c>orch runtime update</c>.</summary>
internal static class UpdateFlags
{
    private const string NoRdt = "orch does not support Intel RDT";

    internal static ImmutableArray<RuntimeFlag> All { get; } =
    [
        new("resources", "File with the new limits as JSON, as linux.resources in config.json; - is stdin", "path", 'r'),
        new("memory", "Memory limit (bytes, or with k, m, g)", "size"),
        new("memory-reservation", "Soft memory limit", "size"),
        new("memory-swap", "Limit of memory and swap together; -1: no limit", "size"),
        new("cpu-period", "Microseconds of a CFS period", "number"),
        new("cpu-quota", "Microseconds of processor time in a period", "number"),
        new("cpu-share", "Relative weight", "number"),
        new("cpu-rt-period", "Microseconds of a real-time period", "number"),
        new("cpu-rt-runtime", "Microseconds of real-time processor time in a period", "number"),
        new("cpuset-cpus", "Processors to use", "list"),
        new("cpuset-mems", "Memory nodes to use", "list"),
        new("pids-limit", "Most processes; 0 or less: no limit", "number"),
        new("blkio-weight", "Block I/O weight, 10 to 1000", "number"),
        new("cpu-burst", "", "number", Refusal: "orch does not set it"),
        new("cpu-idle", "", "number", Refusal: "orch does not set it"),
        new("l3-cache-schema", "", "schema", Refusal: NoRdt),
        new("mem-bw-schema", "", "schema", Refusal: NoRdt),
    ];

    /// <param name="readFile">Returns the content of the file that <c>--resources</c> names.</param>
    internal static OciResources Read(RuntimeArguments call, Func<string, byte[]> readFile)
    {
        // Devices are dropped as in runc: some clients always send them, although they cannot be changed.
        if (call.Get("resources") is { Length: > 0 } path)
            return Parse(readFile(path)) with { Devices = [] };
        var weight = Number(call, "blkio-weight");
        if (weight is < 10 or > 1000)
            throw new RuntimeException($"--blkio-weight {weight}: expected 10 to 1000");
        return new OciResources
        {
            Memory = new OciMemory
            {
                Limit = Size(call, "memory"), Reservation = Size(call, "memory-reservation"), Swap = Size(call, "memory-swap"),
            },
            Cpu = new OciCpu
            {
                Period = Positive(call, "cpu-period"),
                Quota = Number(call, "cpu-quota"),
                Shares = Positive(call, "cpu-share"),
                RealtimePeriod = Positive(call, "cpu-rt-period"),
                RealtimeRuntime = Number(call, "cpu-rt-runtime"),
                Cpus = call.Get("cpuset-cpus"),
                Mems = call.Get("cpuset-mems"),
            },
            Pids = Number(call, "pids-limit") is { } pids ? new OciPids { Limit = pids } : null,
            BlockIO = weight is null ? null : new OciBlockIo { Weight = (ushort)weight },
        };
    }

    private static OciResources Parse(byte[] json)
    {
        try
        {
            return OciJson.OciResources.Read(json) ?? new OciResources();
        }
        catch (JsonException error)
        {
            throw new RuntimeException($"--resources: {error.Message}", error);
        }
    }

    private static long? Number(RuntimeArguments call, string flag) => call.Get(flag) is not { Length: > 0 } text ? null
        : long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number
        : throw new RuntimeException($"--{flag} {text}: expected a number");

    private static ulong? Positive(RuntimeArguments call, string flag) => Number(call, flag) switch
    {
        null => null,
        >= 0 and var number => (ulong)number,
        var number => throw new RuntimeException($"--{flag} {number}: expected a number from 0 on"),
    };

    private static long? Size(RuntimeArguments call, string flag)
    {
        if (call.Get(flag) is not { Length: > 0 } text)
            return null;
        var letters = text.TrimEnd('b', 'B', 'i');
        var unit = letters.Length == 0 ? 0 : "kmgt".IndexOf(char.ToLowerInvariant(letters[^1]), StringComparison.Ordinal) + 1;
        return long.TryParse(
            unit > 0 ? letters[..^1] : letters, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && number >= -1 && (number < 0 || number <= long.MaxValue >> (10 * unit))
            ? number < 0 ? number : number << (10 * unit)
            : throw new RuntimeException($"--{flag} {text}: expected a size such as 64m, or -1");
    }
}
