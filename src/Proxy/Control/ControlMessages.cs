using System.Buffers;
using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy.Control;

/// <summary>The calls of the control socket. Proxies and daemons of different releases meet there, so the numbers never change.</summary>
internal enum ControlCall
{
    Apply = 1,
    Status = 2,

    /// <summary>Counts the requests in flight to an address.</summary>
    InFlight = 3,
    Log = 4,
    Stop = 5,

    /// <summary>Brings listening sockets that the proxy may not bind itself.</summary>
    Listen = 6,

    /// <summary>A successor asks for the table and the sockets.</summary>
    Handover = 7,

    /// <summary>The successor serves, so this proxy can retire.</summary>
    Commit = 8,

    /// <summary>Takes the counts of the requests to autoscaled services.</summary>
    RequestCounts = 9,

    /// <summary>Waits until requests are held for services that scale to zero.</summary>
    Held = 10,

    /// <summary>
    /// Ends the connections to an address of this host after their next response. A second call also ends those that have stayed idle.
    /// </summary>
    CloseConnections = 11,

    /// <summary>A successor asks for the listening sockets that did not fit into the last reply.</summary>
    MoreSockets = 12,
}

internal sealed record ControlRequest(ControlCall Call)
{
    public ProxyChanges? Changes { get; init; }
    public string? Address { get; init; }
    public AccessLogQuery? Query { get; init; }
}

internal sealed record ControlReply
{
    public string? Error { get; init; }

    /// <summary>A successor has taken over, and nothing was done. The caller connects again.</summary>
    public bool Moved { get; init; }

    /// <summary>The configured ports on which the proxy does not listen.</summary>
    public IReadOnlyList<int> MissingPorts { get; init => field = value ?? []; } = [];

    /// <summary>In a handover: the successor has to ask for <see cref="ControlCall.MoreSockets"/>.</summary>
    public bool HasMoreSockets { get; init; }

    public ProxyStatus? Status { get; init; }
    public int InFlight { get; init; }
    public IReadOnlyList<AccessLogEntry> Entries { get; init => field = value ?? []; } = [];
    public ProxyChanges? Table { get; init; }
    public IReadOnlyList<RequestCount> RequestCounts { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ServiceId> Held { get; init => field = value ?? []; } = [];
}

/// <summary>The JSON of the control socket and of the table's files.</summary>
[JsonTypes(typeof(ControlRequest), typeof(ControlReply), typeof(ProxyChanges))]
internal static partial class ControlJson
{
    /// <summary>Not with buffers of the shared pool, which would keep several times a large table's size.</summary>
    internal static byte[] Write<T>(T value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        Type<T>().Write(value, buffer);
        return buffer.WrittenSpan.ToArray();
    }

    /// <exception cref="IOException">The text is not the JSON of a <typeparamref name="T"/>.</exception>
    internal static T Read<T>(ReadOnlySpan<byte> utf8)
    {
        try
        {
            return Type<T>().Read(utf8) ?? throw new JsonException("the value is null");
        }
        catch (JsonException invalid)
        {
            throw new IOException($"invalid {typeof(T).Name}: {invalid.Message}", invalid);
        }
    }

    private static JsonType<T> Type<T>() => new(ModelJson.Context, FindContract(ModelJson.Context, typeof(T))!);

    private static partial JsonContract? FindContract(JsonContext context, Type type);
}
