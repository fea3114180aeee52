namespace Orchestrator.Cli.Local;

/// <summary>The source of a bind mount is a path of a server, also when the client runs on another system.</summary>
internal static class ServerPaths
{
    /// <summary>Windows would put a drive before a path that begins with a slash.</summary>
    /// <param name="makeAbsolute">Resolves a path of the client's machine.</param>
    internal static string Resolve(string source, Func<string, string> makeAbsolute) =>
        OperatingSystem.IsWindows() && source.StartsWith('/')
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath("C:" + source))["C:".Length..].Replace('\\', '/')
            : makeAbsolute(source);
}
