namespace Orchestrator.Daemon.Settings;

/// <summary>The type of a setting's value. As flags, the kinds from <see cref="List"/> on are repeated.</summary>
public enum SettingKind
{
    Text,
    Switch,
    Integer,
    /// <summary>Text such as <c>6h</c> or <c>1m30s</c>.</summary>
    Duration,
    /// <summary>In the file: <c>["a", "b"]</c>.</summary>
    List,
    /// <summary>In the file: <c>{"key": "value"}</c>. As a flag: <c>key=value</c>.</summary>
    Pairs,
    /// <summary>In the file: <c>[{"base": "10.0.0.0/8", "size": 24}]</c>. As a flag: <c>base=10.0.0.0/8,size=24</c>.</summary>
    Pools,
    /// <summary>In the file: <c>{"nofile": {"Soft": 1024, "Hard": 2048}}</c>. As a flag: <c>nofile=1024:2048</c>.</summary>
    Ulimits,
}

/// <summary>A setting of the daemon: a flag of <c>orch daemon</c>, and a key of its configuration file.</summary>
/// <param name="Key">A dot leads into an inner object: <c>proxies.http-proxy</c>.</param>
/// <param name="Set">Puts the values into the options: exactly one, unless the setting may be repeated.</param>
public sealed record DaemonSetting(
    string Flag, string Key, SettingKind Kind, string Help, Func<DaemonOptions, IReadOnlyList<string>, DaemonOptions> Set)
{
    public string? Alias { get; init; }

    /// <summary>The name of the flag's value in the help.</summary>
    public string HelpName { get; init; } = "string";

    /// <summary>Whether SIGHUP puts a new value into effect. The others need a restart of the daemon.</summary>
    public bool IsLive { get; init; }

    /// <summary>
    /// Whether an invalid value in the file is left out with a warning. Released versions ignored this key and started with any value.
    /// </summary>
    public bool IsLenient { get; init; }

    public bool IsRepeated => Kind >= SettingKind.List;
}
