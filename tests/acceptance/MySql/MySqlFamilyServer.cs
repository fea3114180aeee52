using System.Diagnostics;
using MySqlConnector;

namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>
/// A MariaDB or MySQL server with its data in a temporary directory and a socket there: started and ended by its process id.
/// </summary>
public abstract class MySqlFamilyServer : IDisposable
{
    private readonly TemporaryDirectory root = new();
    private readonly string program;
    private readonly string[] settings;
    private Process? server;

    /// <param name="program">The server.</param>
    /// <param name="settings">What only this kind of server knows.</param>
    /// <param name="installer">Makes an empty data directory; <see cref="PathOptions"/> are added.</param>
    private protected MySqlFamilyServer(string program, string[] settings, string[] installer)
    {
        (this.program, this.settings) = (program, settings);
        using (var install = Process.Start(
            new ProcessStartInfo("sh", ["-c", "exec \"$0\" \"$@\" 2>&1", installer[0], "--no-defaults", .. installer[1..], .. PathOptions])
            {
                RedirectStandardOutput = true, UseShellExecute = false,
            })!)
        {
            var printed = install.StandardOutput.ReadToEnd();
            install.WaitForExit();
            Assert.True(install.ExitCode == 0, printed);
        }

        Start();
        Execute("", "CREATE DATABASE journal");
    }

    internal string Socket => root["s"];

    internal string Uri => $"mysql://root@localhost/journal?socket={Socket}";

    /// <summary>A server that starts deletes all temporary tables in its <c>tmpdir</c>, also those of another server.</summary>
    private string[] PathOptions => [$"--datadir={root["data"]}", $"--tmpdir={root.Path}", "--user=root"];

    internal void Start(params string[] more)
    {
        server = Process.Start(new ProcessStartInfo(program, [
            "--no-defaults", .. PathOptions, $"--socket={Socket}", $"--pid-file={root["pid"]}", "--skip-networking",
            "--innodb-buffer-pool-size=64M", "--max-connections=30", "--table-open-cache=100",
            $"--log-error={root["log.err"]}", .. settings, .. more]))
            ?? throw new InvalidOperationException($"{program} cannot be started");
        for (var began = Stopwatch.GetTimestamp(); !IsUp();)
        {
            if (Stopwatch.GetElapsedTime(began) > TestTimeout.Default || server.HasExited)
                throw new InvalidOperationException($"{program} does not start: " + File.ReadAllText(root["log.err"]));
            server.WaitForExit(100);
        }
    }

    /// <summary>As if the machine stopped: nothing is written any more.</summary>
    internal void Crash()
    {
        server!.Kill();
        server.WaitForExit();
        server.Dispose();
    }

    internal void Execute(string database, string sql)
    {
        using var connection = Connect(database);
        using var command = new MySqlCommand(sql, connection);
        command.ExecuteNonQuery();
    }

    internal long Scalar(string sql)
    {
        using var connection = Connect("journal");
        using var command = new MySqlCommand(sql, connection);
        return Convert.ToInt64(command.ExecuteScalar(), System.Globalization.CultureInfo.InvariantCulture);
    }

    public void Dispose()
    {
        if (server is { HasExited: false })
            Crash();
        root.Dispose();
        GC.SuppressFinalize(this);
    }

    private MySqlConnection Connect(string database)
    {
        var connection = new MySqlConnection($"Server={Socket};Protocol=unix;User ID=root;Database={database};Pooling=false;SslMode=None");
        connection.Open();
        return connection;
    }

    private bool IsUp()
    {
        try
        {
            Connect("").Dispose();
            return true;
        }
        catch (MySqlException)
        {
            return false;
        }
    }
}
