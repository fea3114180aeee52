using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Files.Archives;

/// <summary>Makes names from archives safe: relative, without <c>.</c> and empty components, never with <c>..</c>.</summary>
public static class EntryPath
{
    /// <summary>Unpacking looks up and remembers every directory above an entry, which costs the square of the path's length.</summary>
    internal const int MaxLevels = 2048, MaxLength = 64 << 10;

    /// <summary>The clean path, empty for the root itself.</summary>
    /// <exception cref="ImageException">The name leaves the root, is too long, or is not a valid file name.</exception>
    public static string Clean(string name)
    {
        if (name.Contains('\0'))
            throw ImageException.Bad("the archive has a file name with a zero byte");
        if (name.Length <= MaxLevels && HasOnlyPlainParts(name))
            return name;
        var parts = name.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Contains(".."))
            throw ImageException.Bad($"the archive has an entry that leaves its root: {name}");
        if (name.Length > MaxLength || parts.Count(p => p != ".") > MaxLevels)
            throw ImageException.Bad(
                $"the archive has a path of more than {MaxLevels} levels or {MaxLength >> 10} KiB: {name.AsSpan(0, 100)}…");
        return string.Join('/', parts.Where(p => p != "."));
    }

    /// <summary>Replaces the first component of a clean path; a null <paramref name="top"/> keeps it.</summary>
    public static string Rename(string clean, string? top) => top is null || clean.Length == 0 ? clean
        : clean.IndexOf('/', StringComparison.Ordinal) is >= 0 and var slash ? top + clean[slash..] : top;

    public static (string Parent, string Leaf) Split(string clean)
    {
        var slash = clean.LastIndexOf('/');
        return slash < 0 ? ("", clean) : (clean[..slash], clean[(slash + 1)..]);
    }

    private static bool HasOnlyPlainParts(ReadOnlySpan<char> name)
    {
        foreach (var part in name.Split('/'))
        {
            if (name[part] is "" or "." or "..")
                return false;
        }

        return true;
    }
}

/// <summary>The kind of whiteout: the effect of a layer's entry on the layers below (image-spec layer.md, Whiteouts).</summary>
public enum WhiteoutKind
{
    /// <summary>An ordinary file.</summary>
    None,

    /// <summary>Deletes the file with that name in the same directory.</summary>
    Hides,

    /// <summary>Deletes everything that the layers below have in the same directory.</summary>
    Opaque,

    /// <summary>A file of aufs's own, which has no meaning here.</summary>
    Ignored,
}

/// <summary>Reads and writes the names of whiteouts.</summary>
public static class Whiteouts
{
    public const string Prefix = ".wh.";
    public const string OpaqueName = ".wh..wh..opq";
    public const string OpaqueXattr = "trusted.overlay.opaque";

    public static (WhiteoutKind Kind, string Hidden) Parse(string leaf)
    {
        if (leaf == OpaqueName)
            return (WhiteoutKind.Opaque, "");
        if (!leaf.StartsWith(Prefix, StringComparison.Ordinal))
            return (WhiteoutKind.None, "");
        if (leaf.StartsWith(Prefix + Prefix, StringComparison.Ordinal))
            return (WhiteoutKind.Ignored, "");
        var hidden = leaf[Prefix.Length..];
        return hidden is "" or "." or ".."
            ? throw ImageException.Bad($"the layer has a whiteout without a file name: \"{leaf}\"")
            : (WhiteoutKind.Hides, hidden);
    }
}
