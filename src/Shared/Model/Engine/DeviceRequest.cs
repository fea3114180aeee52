using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>A request for devices that CDI files describe, such as GPUs.</summary>
public sealed record DeviceRequest
{
    /// <summary>The value of <see cref="Count"/> that asks for all matching devices of the host.</summary>
    public const long All = -1;

    /// <summary>The driver whose <see cref="DeviceIds"/> are qualified names: <c>vendor.com/gpu=0</c>.</summary>
    public const string CdiDriver = "cdi";

    /// <summary><c>cdi</c>, a vendor such as <c>nvidia</c>, or a kind such as <c>nvidia.com/gpu</c>; empty: any vendor.</summary>
    public string Driver { get => field ?? ""; init; } = "";
    public long Count { get; init; }
    [JsonPropertyName("DeviceIDs")] public IReadOnlyList<string> DeviceIds { get; init => field = value ?? []; } = [];

    /// <summary>Alternatives, each a list of capabilities that a device must have together.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Capabilities { get; init => field = value ?? []; } = [];
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>A device that a host has found in its CDI files, as <c>info</c> lists it.</summary>
public sealed record DiscoveredDevice
{
    public string Source { get => field ?? ""; init; } = "";
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";
}
