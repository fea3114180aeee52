using System.Text;
using System.Text.Json;
using Orchestrator.Runtime;

namespace Orchestrator.Shim.Oci;

/// <summary>Formats the lines of <c>events</c> with the names that runc gives them (its <c>types/events.go</c>).</summary>
internal static class RuncEventFormatter
{
    internal static string OutOfMemory(string id) => Write(json =>
    {
        json.WriteString("type", "oom");
        json.WriteString("id", id);
    });

    internal static string Stats(ContainerUsage usage) => Write(json =>
    {
        json.WriteString("type", "stats");
        json.WriteString("id", usage.Id);
        json.WriteStartObject("data");
        if (usage.Cpu is { } cpu)
            Cpu(json, cpu);
        if (usage.Memory is { } memory)
            Memory(json, memory);
        if (usage.Processes is { } processes)
            Numbers(json, "pids", ("current", processes.Current), ("limit", processes.Limit ?? 0));
        json.WriteStartObject("blkio");
        Devices(json, "ioServiceBytesRecursive", usage, d => [("Read", d.ReadBytes), ("Write", d.WrittenBytes)]);
        Devices(json, "ioServicedRecursive", usage, d => [("Read", d.Reads), ("Write", d.Writes)]);
        json.WriteEndObject();
        json.WriteStartArray("network_interfaces");
        foreach (var i in usage.Interfaces)
        {
            json.WriteStartObject();
            json.WriteString("Name", i.Name);
            Members(json, ("RxBytes", i.RxBytes), ("RxPackets", i.RxPackets), ("RxErrors", i.RxErrors), ("RxDropped", i.RxDropped),
                ("TxBytes", i.TxBytes), ("TxPackets", i.TxPackets), ("TxErrors", i.TxErrors), ("TxDropped", i.TxDropped));
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.WriteEndObject();
    });

    private static void Cpu(Utf8JsonWriter json, CpuCounters cpu)
    {
        json.WriteStartObject("cpu");
        Numbers(json, "usage", ("total", cpu.Total), ("kernel", cpu.Kernel), ("user", cpu.User));
        Numbers(json, "throttling", ("periods", cpu.Periods), ("throttledPeriods", cpu.ThrottledPeriods),
            ("throttledTime", cpu.ThrottledTime));
        json.WriteEndObject();
    }

    private static void Memory(Utf8JsonWriter json, MemoryCounters memory)
    {
        json.WriteStartObject("memory");
        json.WriteNumber("cache", memory.Stat.GetValueOrDefault("cache", memory.Stat.GetValueOrDefault("file")));
        json.WriteStartObject("usage");
        json.WriteNumber("limit", memory.Limit is { } limit ? (ulong)limit : ulong.MaxValue);
        Members(json, ("usage", memory.Usage), ("max", memory.Peak), ("failcnt", memory.Failures));
        json.WriteEndObject();
        Numbers(json, "raw", [.. memory.Stat.OrderBy(s => s.Key, StringComparer.Ordinal).Select(s => (s.Key, s.Value))]);
        json.WriteEndObject();
    }

    private static void Devices(
        Utf8JsonWriter json, string name, ContainerUsage usage, Func<BlockIoCounters, (string Op, long Value)[]> read)
    {
        json.WriteStartArray(name);
        foreach (var device in usage.Devices)
        {
            foreach (var (op, value) in read(device))
            {
                json.WriteStartObject();
                json.WriteString("op", op);
                Members(json, ("major", device.Major), ("minor", device.Minor), ("value", value));
                json.WriteEndObject();
            }
        }
        json.WriteEndArray();
    }

    private static void Numbers(Utf8JsonWriter json, string name, params ReadOnlySpan<(string Name, long Value)> members)
    {
        json.WriteStartObject(name);
        Members(json, members);
        json.WriteEndObject();
    }

    private static void Members(Utf8JsonWriter json, params ReadOnlySpan<(string Name, long Value)> members)
    {
        foreach (var (name, value) in members)
            json.WriteNumber(name, value);
    }

    private static string Write(Action<Utf8JsonWriter> members)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartObject();
            members(json);
            json.WriteEndObject();
        }
        return Encoding.UTF8.GetString(text.ToArray());
    }
}
