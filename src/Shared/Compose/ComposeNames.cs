namespace Orchestrator.Shared.Compose;

/// <summary>The words of a stack file that both its parser and <see cref="RecoveredFile"/> need.</summary>
public static class ComposeNames
{
    /// <summary>The key below which a file has the settings that Compose lacks.</summary>
    public const string Extension = "x-orch";

    /// <summary>The values of a service's <c>run</c>.</summary>
    public const string BeforeDeploy = "before-deploy", EveryDeploy = "every-deploy", OnChange = "on-change";

    /// <summary>Whether the text can be the key of a service, network, volume, secret or config.</summary>
    public static bool IsValid(string text) =>
        text.Length > 0 && char.IsAsciiLetterOrDigit(text[0]) && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');
}
