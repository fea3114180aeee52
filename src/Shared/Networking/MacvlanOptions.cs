namespace Orchestrator.Shared.Networking;

/// <summary>The options of a network with the driver <c>macvlan</c>, which have Docker's names.</summary>
public static class MacvlanOptions
{
    public const string Driver = "macvlan";
    public const string Parent = "parent";
    public const string Mode = "macvlan_mode";
    public const string DefaultMode = "bridge";

    /// <summary>An error for an option; null when it is valid.</summary>
    public static string? Problem(string option, string value) => option switch
    {
        NetworkMtu.Option => NetworkMtu.Problem(value),
        Parent => value.Length == 0 || (InterfaceNames.IsValid(value) && value != "lo")
            ? null
            : $"'{value}' cannot be the parent: name an Ethernet interface of the host, such as eth0, or eth0.10 for its VLAN 10",
        Mode => value is "" or DefaultMode or "private" or "vepa" or "passthru"
            ? null
            : $"'{value}' is not a mode of macvlan: use bridge, private, vepa or passthru",
        _ => $"the driver macvlan has no option '{option}'; it has {Parent}, {Mode} and {NetworkMtu.Option}",
    };

    /// <summary>Null: the network has no parent.</summary>
    public static string? ParentOf(IReadOnlyDictionary<string, string> options) =>
        options.GetValueOrDefault(Parent) is { Length: > 0 } parent ? parent : null;

    public static string ModeOf(IReadOnlyDictionary<string, string> options) =>
        options.GetValueOrDefault(Mode) is { Length: > 0 } mode ? mode : DefaultMode;
}
