namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Creates files and directories that only their owner can read. Windows has no modes: there they inherit the access rules of the directory
/// above, and a user's profile admits only that user.
/// </summary>
public static class PrivateFiles
{
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, AtomicFile.OwnerOnly | UnixFileMode.UserExecute);
    }

    /// <summary>The stream is not buffered.</summary>
    /// <param name="permissions">Null: those that the process gives to its files.</param>
    public static FileStream Create(string path, FileMode mode, UnixFileMode? permissions = AtomicFile.OwnerOnly)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = permissions;
        return new(path, options);
    }
}
