namespace Orchestrator.Shared.Model.Formats;

/// <summary>The values of <c>bind-recursive</c> in <c>--mount</c>, and of <c>bind.recursive</c> in stack files.</summary>
public static class BindRecursion
{
    /// <summary>Returns the options with the word's setting; null if the word is unknown.</summary>
    public static BindOptions? Apply(BindOptions options, string? word) => word is "enabled" or "disabled" or "writable" or "readonly"
        ? options with
        {
            NonRecursive = word == "disabled", ReadOnlyNonRecursive = word == "writable", ReadOnlyForceRecursive = word == "readonly",
        }
        : null;

    /// <summary>Null for the default, <c>enabled</c>.</summary>
    public static string? WordOf(BindOptions? options) => options switch
    {
        { NonRecursive: true } => "disabled",
        { ReadOnlyForceRecursive: true } => "readonly",
        { ReadOnlyNonRecursive: true } => "writable",
        _ => null,
    };

    /// <summary>Returns the problem if the mount's options contradict each other.</summary>
    public static string? Conflict(Mount mount) => mount.BindOptions is { ReadOnlyNonRecursive: true, ReadOnlyForceRecursive: true }
        ? $"the bind mount at '{mount.Target}' has both ReadOnlyNonRecursive and ReadOnlyForceRecursive: use one of them"
        : null;
}
