using System.Reflection;
using System.Runtime.InteropServices;
using SQLitePCL;

namespace Orchestrator.Manager.Raft.Storage.Sqlite;

/// <summary>
/// Loads SQLite: the system's library, which gets security updates, or else the one that the package adds to
/// development builds. A published binary uses only the system's.
/// </summary>
internal static class SqliteLibrary
{
    private static readonly Lazy<bool> Loaded = new(Load);

    internal static void Use() => _ = Loaded.Value;

    private static bool Load()
    {
        NativeLibrary.SetDllImportResolver(typeof(SQLite3Provider_e_sqlite3).Assembly, Resolve);
        raw.SetProvider(new SQLite3Provider_e_sqlite3());
        return true;
    }

    private static IntPtr Resolve(string name, Assembly assembly, DllImportSearchPath? path)
    {
        if (name != "e_sqlite3")
            return IntPtr.Zero;
        if (NativeLibrary.TryLoad("libsqlite3.so.0", out var system) || NativeLibrary.TryLoad(name, assembly, path, out system))
            return system;
        throw new JournalException(
            "the SQLite library libsqlite3.so.0 is not on this machine; install it (on Debian and Ubuntu: apt-get install libsqlite3-0)");
    }
}
