using System.Text;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Writes the files that are mounted into a container, such as <c>/etc/hosts</c>, in place.</summary>
internal static class MountedFile
{
    /// <summary>
    /// <see cref="File.WriteAllText(string, string)"/> would truncate even a new file to zero, after which ext4 writes it to disk when it
    /// is closed. These files are written again at each start, so they need not survive a power cut.
    /// </summary>
    internal static void Write(string path, string text)
    {
        var content = Encoding.UTF8.GetBytes(text);
        using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, content, 0);
        if (RandomAccess.GetLength(file) > content.Length)
            RandomAccess.SetLength(file, content.Length);
    }
}
