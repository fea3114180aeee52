namespace Orchestrator.Shared.Model.Rules;

/// <summary>The network option that encrypts the tunnels of a cluster's network.</summary>
public static class NetworkEncryption
{
    public const string Option = "encrypted";

    /// <summary>Docker's users write the option without a value.</summary>
    public static bool IsOn(IReadOnlyDictionary<string, string> options) =>
        options.TryGetValue(Option, out var text) && Parse(text) is true;

    /// <summary>An error for the option's value; null when it is valid.</summary>
    public static string? Problem(string text) =>
        Parse(text) is null ? $"'{text}' is neither true nor false: network option '{Option}' switches encryption on or off" : null;

    private static bool? Parse(string text) => text.ToLowerInvariant() switch
    {
        "" or "true" or "1" or "yes" => true,
        "false" or "0" or "no" => false,
        _ => null,
    };
}
