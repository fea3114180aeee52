using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Loading;

/// <summary>One file of a stack, parsed and interpolated.</summary>
/// <param name="Path">An absolute path; null if the text came from standard input.</param>
/// <param name="Folder">The folder where its relative paths start.</param>
/// <param name="Source">The content.</param>
/// <param name="Variable">Gives the value of a variable, or null if it is not set.</param>
internal sealed record StackText(string? Path, StackFolder Folder, MappingNode Source, Func<string, string?> Variable)
{
    internal string Name => Source.At.File;
}

/// <summary>A folder of this host.</summary>
/// <param name="Path">The absolute path.</param>
/// <param name="Shown">The path in messages: relative to the user's working folder if the files were given that way.</param>
internal sealed record StackFolder(string Path, string Shown)
{
    /// <summary>Makes a path absolute. No path has a NUL, so it becomes its symbol, and the message for a missing file shows it.</summary>
    internal static string FullPath(string path, string folder) => System.IO.Path.GetFullPath(path.Replace('\0', '\u2400'), folder);

    /// <summary>A file's absolute path, and its name in messages.</summary>
    internal (string Path, string Shown) File(string path) => (FullPath(path, Path),
        System.IO.Path.Combine(Shown, path.StartsWith("./", StringComparison.Ordinal) ? path[2..] : path));

    /// <summary>Makes paths absolute, except those that begin with <c>~</c> or <c>/</c>: they do not depend on the folder.</summary>
    internal RelativePaths Paths => new(path => path is ['~' or '/', ..] ? path : File(path).Path);

    /// <summary>The folder of a file, whose path may be relative to this folder.</summary>
    internal StackFolder ForFile(string file) =>
        new(System.IO.Path.GetDirectoryName(File(file).Path) ?? "/", System.IO.Path.GetDirectoryName(File(file).Shown) ?? "/");
}
