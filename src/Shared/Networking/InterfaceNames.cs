namespace Orchestrator.Shared.Networking;

/// <summary>The names that a network interface can have.</summary>
public static class InterfaceNames
{
    /// <summary>The kernel's limit.</summary>
    public const int MaxLength = 15;

    public static bool IsValid(string text, int maxLength = MaxLength) =>
        text.Length > 0 && text.Length <= maxLength && text is not ("." or "..")
        && text.All(c => char.IsAscii(c) && !char.IsControl(c) && c is not ('/' or ':' or ' '));
}
