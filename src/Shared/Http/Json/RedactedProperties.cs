using System.Text.Json.Serialization.Metadata;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Http.Json;

/// <summary>
/// Hides confidential values in responses to viewers. It changes the JSON contracts, and goes by the names of members. So it also holds
/// for a new route, and for a new type with such a member.
/// </summary>
public static class RedactedProperties
{
    public const string Hidden = "(hidden)";

    /// <summary>Parts of the names of labels that hold password hashes, headers for a backend, or a repository's login.</summary>
    private static readonly string[] ConfidentialLabels = ["auth", "header", "password", "secret", "token", VolumeLabels.BackupTo];

    /// <summary>The settings whose values a history shows. Others may hold variables and drivers' options as text.</summary>
    private static readonly string[] ShownSettings =
        ["Image", "Replicas", "ForceUpdate", "Resources.", "RestartPolicy.", "UpdateConfig.", "RollbackConfig.", "Placement.", "Ports"];

    internal static void Apply(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            if (property.Get is { } get && Find(type.Type, property) is { } hide)
                property.Get = owner => get(owner) is { } value ? hide(owner, value) : null;
        }
    }

    /// <summary>The function from a member's owner and value to the value that is shown; null if nothing is hidden.</summary>
    internal static Func<object, object, object?>? Find(Type owner, JsonPropertyInfo property)
    {
        var isList = property.PropertyType == typeof(IReadOnlyList<string>);
        var isMap = property.PropertyType == typeof(IReadOnlyDictionary<string, string>);
        return property.Name switch
        {
            "Env" when isList => (_, value) => ((IReadOnlyList<string>)value).Select(HideVariable).ToList(),
            "Options" when owner == typeof(Network) || owner == typeof(NetworkCreateRequest) => null,
            "Options" or "Config" or "DriverOpts" or "RequestHeaders" when isMap => (_, value) => HideValues(value, _ => true),
            "Labels" or "Attributes" when isMap => (_, value) => HideValues(value, IsConfidentialLabel),
            "Data" when property.PropertyType == typeof(byte[]) => (_, _) => null,
            "JoinTokens" => (_, _) => null,
            "Users" when owner == typeof(BasicAuthConfig) => (_, value) => ((IReadOnlyList<string>)value).Select(_ => Hidden).ToList(),
            "To" when owner == typeof(VolumeBackupPolicy) => (_, _) => Hidden,
            "Url" when owner == typeof(WebhookReceiver) => (_, _) => Hidden,
            "Before" or "After" when owner == typeof(ChangedSetting) =>
                (setting, value) => IsShown((ChangedSetting)setting) ? value : null,
            _ => null,
        };
    }

    private static string HideVariable(string variable) => variable.Split('=', 2) is [var name, _] ? $"{name}={Hidden}" : variable;

    private static bool IsConfidentialLabel(string name) =>
        ConfidentialLabels.Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase));

    private static bool IsShown(ChangedSetting setting) =>
        ShownSettings.Any(name => setting.Name.StartsWith(name, StringComparison.Ordinal));

    private static Dictionary<string, string> HideValues(object map, Func<string, bool> isHidden) =>
        ((IReadOnlyDictionary<string, string>)map).ToDictionary(
            entry => entry.Key, entry => isHidden(entry.Key) ? Hidden : entry.Value, StringComparer.Ordinal);
}
