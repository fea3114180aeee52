using System.Text;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>A copy failed, and the volume's data is as it was. The message is for the operator and says what to do.</summary>
public sealed class ReplicationException(string message, Exception? inner = null) : IOException(Printable(message), inner)
{
    private const int MaxLength = 1000;

    /// <summary>A receiver's reason is a text. It begins with this one if the copy has not fitted its disk.</summary>
    internal const string NoSpaceOnReceiver = "no space on the receiving node: ";

    /// <summary>This node's disk lacks bytes or inodes.</summary>
    internal bool IsLackOfSpace { get; init; }

    /// <summary>On the sender, if the copy has not fitted the receiver's disk. See <see cref="StandbyStatus.Needs"/>.</summary>
    internal StandbySpace? Needs { get; init; }

    /// <summary>Another freeze, after another pass, may succeed.</summary>
    internal bool IsWorthRetrying { get; init; }

    /// <summary>Whether the exception comes from a disk or a stream, and not from a fault of the program.</summary>
    internal static bool CanExplain(Exception e) => e is IOException or UnauthorizedAccessException or InvalidDataException;

    internal static bool IsDiskFull(Exception e) => ((e as LinuxException)?.Errno ?? e.HResult) is Errno.ENOSPC or Errno.EDQUOT;

    internal static ReplicationException LackOfSpace(string message) => new(message) { IsLackOfSpace = true };

    /// <param name="folder">The folder of this node in which the work was done.</param>
    internal static ReplicationException Explain(Exception e, string folder) => e switch
    {
        ReplicationException explained => explained,
        InvalidDataException => new(
            $"{e.Message}. The next copy sends the data again; if this recurs, check the memory, disks and network of both nodes", e),
        _ when IsDiskFull(e) => new($"the disk of {folder} is full ({e.Message}): free some space there", e) { IsLackOfSpace = true },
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
