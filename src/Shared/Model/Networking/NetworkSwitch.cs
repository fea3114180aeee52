namespace Orchestrator.Shared.Model.Networking;

/// <summary>An option of a cluster's network that is on or off. Docker's users write such an option without a value.</summary>
/// <param name="Subject">The feature that it switches, for messages.</param>
public sealed record NetworkSwitch(string Option, string Subject)
{
    public static NetworkSwitch Encrypted { get; } = new(NetworkEncryption.Option, "encryption");

    /// <summary>Hosts on one segment pass the TCP connections between the network's containers without a tunnel.</summary>
    public static NetworkSwitch Routed { get; } = new("routed", "routing");

    /// <summary>Broadcast and multicast frames reach the network's containers on all hosts.</summary>
    public static NetworkSwitch Multicast { get; } = new("multicast", "multicast");

    public static IReadOnlyList<NetworkSwitch> All { get; } = [Encrypted, Routed, Multicast];

    /// <summary>Null: the option is not a switch.</summary>
    public static NetworkSwitch? Find(string option) => All.FirstOrDefault(one => one.Option == option);

    public bool IsOn(IReadOnlyDictionary<string, string> options) => options.TryGetValue(Option, out var text) && Parse(text) is true;

    /// <summary>An error for the option's value; null when it is valid.</summary>
    public string? Problem(string text) =>
        Parse(text) is null ? $"'{text}' is neither true nor false: network option '{Option}' switches {Subject} on or off" : null;

    private static bool? Parse(string text) => text.ToLowerInvariant() switch
    {
        "" or "true" or "1" or "yes" => true,
        "false" or "0" or "no" => false,
        _ => null,
    };
}
