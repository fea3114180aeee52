using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Hosting;
using SQLitePCL;

namespace Orchestrator.Manager.Raft.Storage.Sqlite;

/// <summary>
/// Copies the write-ahead log into the database (a checkpoint) on a thread and a connection of its own, so that no commit waits for it.
/// SQLite starts the log again from its beginning only when all of it is in the database, which never happens by itself under a steady
/// load. So beyond a limit, commits wait while the last few pages are copied, after everything else has been synced.
/// </summary>
/// <remarks>
/// SQLite up to version 3.51.2 can lose a write when one connection resets the log while another starts a checkpoint (sqlite.org/wal.html,
/// "The WAL-reset bug"). Distributions have such versions, so the log is pinned during every checkpoint that runs beside commits.
/// </remarks>
internal sealed class SqliteCheckpointer : IDisposable
{
    /// <summary>The length of the log in bytes from which it is copied.</summary>
    internal const long CheckpointBytes = 4 << 20;

    /// <summary>
    /// The length of the log in bytes from which commits wait for the last pages. A log that starts again is overwritten in place, so that
    /// the file system has to change neither blocks nor a size.
    /// </summary>
    internal const long MaxLogBytes = 16 << 20;

    private const int PageBytes = 4096;
    private readonly string path;
    private readonly ILogger log;
    private readonly Lock committing = new();
    private readonly ManualResetEventSlim mayCommit = new(true);
    private readonly AutoResetEvent wake = new(false);
    private readonly SafeFileHandle file;
    private readonly Thread thread;
    private volatile bool stopping;
    private long bytes; // written to the log since the last pass began; guarded by committing

    internal SqliteCheckpointer(string path, ILogger log)
    {
        this.path = path;
        this.log = log;
        // Closed last of all: closing any descriptor of a file drops the locks that SQLite holds on it (fcntl(2), "record locks").
        file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        thread = new Thread(Run) { Name = "journal-checkpoint", IsBackground = true };
        thread.Start();
    }

    /// <param name="work">Commits, and returns how many pages that added to the log.</param>
    internal void Commit(Func<int> work)
    {
        mayCommit.Wait();
        bool isWorthwhile;
        lock (committing)
            isWorthwhile = (bytes += (long)work() * PageBytes) >= CheckpointBytes;
        if (isWorthwhile)
            wake.Set();
    }

    public void Dispose()
    {
        stopping = true;
        wake.Set();
        thread.Join();
    }

    internal void CloseFile()
    {
        file.Dispose();
        wake.Dispose();
        mayCommit.Dispose();
    }

    private void Run()
    {
        SqliteConnection? connection = null;
        SqliteLogPin? pin = null;
        while (wake.WaitOne() && !stopping)
        {
            try
            {
                connection ??= Connect();
                pin ??= new SqliteLogPin(Connect());
                Checkpoint(connection.Handle!, pin);
            }
            catch (Exception e) when (e is SqliteException or IOException)
            {
                log.CheckpointFailed(e, path);
                log.Failures()?.Fail("checkpoint", $"the write-ahead log of {path} cannot be copied into the database: {e.Message}");
                pin?.Dispose(); // together with its open transaction, if any
                pin = null;
            }
        }

        pin?.Dispose();
        connection?.Dispose();
    }

    private SqliteConnection Connect()
    {
        var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder { DataSource = path, Pooling = false, DefaultTimeout = 1 }.ToString());
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA synchronous=FULL; PRAGMA wal_autocheckpoint=0";
        command.ExecuteNonQuery();
        return connection;
    }

    private void Checkpoint(sqlite3 db, SqliteLogPin pin)
    {
        var (left, length) = PassBesideCommits(db, pin);
        if (left == 0 || length < MaxLogBytes)
            return;
        RandomAccess.FlushToDisk(file);
        PassBesideCommits(db, pin); // the commits since the first pass, so that little is left for the pause
        RandomAccess.FlushToDisk(file);
        mayCommit.Reset();
        try
        {
            FinishWhileNobodyCommits(db);
        }
        finally
        {
            mayCommit.Set();
        }
    }

    private (long Left, long Length) PassBesideCommits(sqlite3 db, SqliteLogPin pin)
    {
        lock (committing)
        {
            if (bytes == 0)
                return (0, 0); // the whole log may be in the database, and then it cannot be pinned
            bytes = 0;
            pin.Set();
        }

        try
        {
            return Pass(db);
        }
        finally
        {
            pin.Release();
        }
    }

    private void FinishWhileNobodyCommits(sqlite3 db)
    {
        lock (committing)
        {
            Pass(db);
            bytes = 0;
        }
    }

    /// <summary>Copies what is possible. Returns the bytes of the log that are not in the database yet, and the log's length.</summary>
    private static (long Left, long Length) Pass(sqlite3 db)
    {
        var result = raw.sqlite3_wal_checkpoint_v2(db, "main", raw.SQLITE_CHECKPOINT_PASSIVE, out var pages, out var done);
        if (result is not (raw.SQLITE_OK or raw.SQLITE_BUSY))
            throw new SqliteException(raw.sqlite3_errmsg(db).utf8_to_string(), result);
        return ((long)(pages - done) * PageBytes, (long)pages * PageBytes);
    }
}
