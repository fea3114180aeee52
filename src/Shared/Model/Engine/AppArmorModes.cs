namespace Orchestrator.Shared.Model.Engine;

/// <summary>Converts between a service's <see cref="AppArmorOptions.Mode"/> and the profile of <c>apparmor=PROFILE</c>.</summary>
public static class AppArmorModes
{
    /// <summary>The name that stands for no profile.</summary>
    public const string Unconfined = "unconfined";

    private const string Disabled = "disabled";
    private const string Loaded = "localhost/";
    private const int MaxNameLength = 255;

    public static AppArmorOptions Create(string profile) => new() { Mode = profile == Unconfined ? Disabled : Loaded + profile };

    /// <summary>The profile that a service asks for, or <see cref="Unconfined"/>; null: the default.</summary>
    public static string? ProfileOf(Privileges? privileges) => privileges?.AppArmor?.Mode switch
    {
        Disabled => Unconfined,
        { } mode when mode.StartsWith(Loaded, StringComparison.Ordinal) => mode[Loaded.Length..],
        _ => null,
    };

    /// <summary>Returns why the profile name is invalid, or null if the name is valid.</summary>
    public static string? CheckName(string profile) => profile.Length is 0 or > MaxNameLength || profile.Any(char.IsControl)
        ? $"the name of an AppArmor profile needs 1 to {MaxNameLength} printable characters"
        : null;
}
