using System.Diagnostics;

namespace Orchestrator.Tests.Histories.Site;

internal enum ActKind
{
    Delete,

    /// <summary>To the argument, unless that name exists.</summary>
    Rename,

    /// <summary>Of everything below the path too. The argument is <c>UID:GID</c>.</summary>
    ChangeOwner,

    /// <summary>The argument is octal.</summary>
    ChangeMode,

    /// <summary>Appends the argument as a line, unless the file has that line.</summary>
    Append,

    /// <summary>Keeps the file open. The program appends the argument through that descriptor when it is asked to stop.</summary>
    Open,

    /// <summary>Appends the argument through the open descriptor. It has no path.</summary>
    WriteOpen,
}

/// <summary>One act of a program in the site's folder. An act whose file is missing does nothing, unless it appends or opens.</summary>
/// <param name="Path">Relative to the folder.</param>
/// <param name="Argument">One word.</param>
internal sealed record FileAct(ActKind Kind, string Path, string Argument = "")
{
    /// <summary>It changes names or bytes, at once.</summary>
    internal bool Writes => Kind is ActKind.Delete or ActKind.Rename or ActKind.Append or ActKind.WriteOpen;

    /// <summary>For a shell whose working directory is the folder.</summary>
    internal string Command => Kind switch
    {
        ActKind.Delete => $"rm -rf {Path}",
        ActKind.Rename => $"mv -n {Path} {Argument}",
        ActKind.ChangeOwner => $"chown -R {Argument} {Path}",
        ActKind.ChangeMode => $"chmod {Argument} {Path}",
        ActKind.Append => $"grep -qsx {Argument} {Path} || echo {Argument} >>{Path}",
        ActKind.Open => $"exec 3>>{Path}; trap \"echo {Argument} >&3; exit 0\" TERM",
        ActKind.WriteOpen => $"echo {Argument} >&3",
        _ => throw new UnreachableException(),
    };

    /// <summary>Reads the <see cref="Command"/> of an act of a migration, which opens no file.</summary>
    internal static FileAct Parse(string command) => command.Split(' ') switch
    {
        ["rm", "-rf", var path] => new(ActKind.Delete, path),
        ["mv", "-n", var path, var name] => new(ActKind.Rename, path, name),
        ["chown", "-R", var owner, var path] => new(ActKind.ChangeOwner, path, owner),
        ["chmod", var mode, var path] => new(ActKind.ChangeMode, path, mode),
        ["grep", "-qsx", var line, var path, ..] => new(ActKind.Append, path, line),
        _ => throw new FormatException($"'{command}' is not an act of a migration"),
    };

    /// <summary>The name is the act's path, or lies below it.</summary>
    internal bool Covers(string name) => $"{name}/".StartsWith($"{Path}/", StringComparison.Ordinal);
}
