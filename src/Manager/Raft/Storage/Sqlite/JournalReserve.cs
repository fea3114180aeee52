using System.Security.Cryptography;

namespace Orchestrator.Manager.Raft.Storage.Sqlite;

/// <summary>
/// A file that reserves space on the journal's disk (<c>journal.reserve</c>). It is deleted when the disk is full: a daemon that starts
/// then can still open its journal, and the cluster's own entries can be written for a while.
/// </summary>
internal sealed class JournalReserve(string directory, TimeProvider time)
{
    internal const string FileName = "journal.reserve";
    internal const int Bytes = 1 << 20;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly string path = Path.Combine(directory, FileName);
    private bool isThere;
    private long? tried;

    /// <summary>Creates the file if it is missing and there is more than enough space. Asks the disk only now and then.</summary>
    internal void Restore()
    {
        if (isThere || (tried is { } last && time.GetElapsedTime(last) < Pause))
            return;
        tried = time.GetTimestamp();
        try
        {
            if (new FileInfo(path) is not { Exists: true, Length: Bytes })
            {
                if (new DriveInfo(directory).AvailableFreeSpace < 16L * Bytes)
                    return;
                // Random bytes: a file system with compression would reserve nothing for zeros.
                File.WriteAllBytes(path, RandomNumberGenerator.GetBytes(Bytes));
            }

            isThere = true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The reserve is not essential: without it the disk is full a little earlier.
        }
    }

    /// <summary>Deletes the file. False if there is none.</summary>
    internal bool Spend()
    {
        isThere = false;
        tried = time.GetTimestamp();
        if (!File.Exists(path))
            return false;
        File.Delete(path);
        return true;
    }
}
