using System.Text;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>A copy failed, and the volume's data is as it was. The message is for the operator and says what to do.</summary>
public sealed class ReplicationException(string message, Exception? inner = null) : IOException(Printable(message), inner)
{
    private const int MaxLength = 1000;

    /// <summary>Another freeze, after another pass, may succeed.</summary>
    internal bool IsWorthRetrying { get; init; }

    /// <summary>Whether the exception comes from a disk or a stream, and not from a fault of the program.</summary>
    internal static bool CanExplain(Exception e) => e is IOException or UnauthorizedAccessException or InvalidDataException;

    internal static bool IsDiskFull(Exception e) => ((e as LinuxException)?.Errno ?? e.HResult) is Errno.ENOSPC or Errno.EDQUOT;

    /// <param name="folder">The folder of this node in which the work was done.</param>
    internal static ReplicationException Explain(Exception e, string folder) => e switch
    {
        ReplicationException explained => explained,
        InvalidDataException => new(
            $"{e.Message}. The next copy sends the data again; if this recurs, check the memory, disks and network of both nodes", e),
        _ when IsDiskFull(e) => new($"the disk of {folder} is full ({e.Message}): free some space there", e),
        _ => new($"the copy failed in {folder}: {e.Message}. Check that disk and its file system", e),
    };

    /// <summary>Messages name files, and a container chooses those names: any bytes, in paths of any length.</summary>
    internal static string Printable(string message)
    {
        var text = new StringBuilder();
        var shortened = message.Length > MaxLength ? $"{message[..(MaxLength / 2)]}…{message[^(MaxLength / 2)..]}" : message;
        foreach (var rune in shortened.EnumerateRunes())
            text.Append((Rune.IsControl(rune) ? Rune.ReplacementChar : rune).ToString());
        return text.ToString();
    }
}
