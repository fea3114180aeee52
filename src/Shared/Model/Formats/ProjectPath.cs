namespace Orchestrator.Shared.Model.Formats;

/// <summary>
/// A path by its place in the project, which is the same in every checkout: <c>./data</c>, <c>../certs</c> or <c>~/conf</c>.
/// </summary>
/// <param name="Place">Without a slash at its end. A node's path that has become a volume is absolute.</param>
public readonly record struct ProjectPath(string Place, bool IsFile)
{
    /// <summary>
    /// A manager sets it for a watched branch. A deploy then sends no file from outside the folder in it, or, if it is not an absolute
    /// path, from outside the working directory.
    /// </summary>
    public const string ConfineVariable = "ORCH_CONFINE_PATHS";

    /// <summary>The name under which a single file lies in its image or volume.</summary>
    public string FileName => Place[(Place.LastIndexOf('/') + 1)..];

    public static ProjectPath Parse(string text) => new(text.TrimEnd('/'), IsFile: !text.EndsWith('/'));

    /// <summary>The inner path relative to the outer one: empty for the same path, and null if it lies elsewhere.</summary>
    public static string? Below(string outer, string inner)
    {
        if (inner == outer)
            return "";
        var isBelow = inner.Length > outer.Length && inner[outer.Length] == '/' && inner.StartsWith(outer, StringComparison.Ordinal);
        return isBelow ? inner[(outer.Length + 1)..] : null;
    }

    /// <summary>Whether the paths are the same, or one is below the other.</summary>
    public static bool Overlap(string first, string second) => (Below(first, second) ?? Below(second, first)) is not null;

    /// <summary>A folder ends with a slash.</summary>
    public override string ToString() => IsFile ? Place : Place + "/";
}
