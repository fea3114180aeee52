using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Proxy;

/// <summary><c>orch proxy --dir DIR</c>, started by the daemon: serves the cluster's routes on this node.</summary>
public static class ProxyHost
{
    /// <summary>The user and group <c>nobody</c>.</summary>
    private const uint Nobody = 65_534;

    /// <summary>Marks the environment that <see cref="Restart"/> has made.</summary>
    private const string PreparedVariable = "ORCH_PROXY_PREPARED";

    /// <summary>Descriptors for the proxy's own files and for control calls.</summary>
    private const int ReservedFiles = 256;

    private const int MaxPollThreads = 16;

    /// <summary>Generation 0 has a MiB for each thread, but at least this: with one MiB, collections take 4 % of the time.</summary>
    private const int MinGen0MiB = 4;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        if (arguments is not ["--dir", [_, ..] directory])
        {
            await Console.Error.WriteLineAsync("usage: orch proxy --dir DIR (orch daemon starts it; there is no need to run it by hand)");
            return 1;
        }

        try
        {
            if (Environment.GetEnvironmentVariable(PreparedVariable) is null || !ProcessPrivileges.AreFrozen)
                throw Restart();
            await ServeAsync(directory);
            return 0;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"orch proxy: {failure.Message}");
            return 1;
        }
    }

    private static async Task ServeAsync(string directory)
    {
        var time = TimeProvider.System;
        using var log = new ThrottledLog(new ConsoleLog(Console.Error, time), new(time));
        using var logs = new LoggerFactory([log], new LogFilter(LogLevel.Information));
        using var stopping = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);

        // A password's hash and a write of the table each hold a thread of the pool, and new connections must not wait for them.
        ThreadPool.SetMinThreads(Environment.ProcessorCount + 2, 1);

        // A client's connection may need another one to a task.
        var byFiles = (ProcessPrivileges.RaiseOpenFileLimit() - ReservedFiles) / 2;
        var memory = new MemoryBudget(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        var connections = (int)Math.Clamp(Math.Min(byFiles, memory.MaxConnections), 64, ProxyOptions.DefaultMaxConnections);
        var options = new ProxyOptions(directory)
        {
            MaxConnections = connections, MaxServiceRequests = Math.Min(connections / 2, ProxyOptions.DefaultMaxServiceRequests),
            MaxCompressors = memory.MaxCompressors,
            IsShortOfMemory = memory.IsExceeded, DropPrivileges = Environment.IsPrivilegedProcess ? DropPrivileges : null,
            User = Environment.IsPrivilegedProcess ? Nobody : null,

            // Beside the folder of the table, which is deleted with the last route.
            LogDirectory = Path.GetFullPath(Path.Combine(directory, "..", "log", "proxy")),
        };
        await using var server = await ProxyServer.StartAsync(options, time, logs);
        var trimming = IdleMemoryTrimmer.RunAsync(IdleMemoryTrimmer.ShimBurst, time, stopping.Token);
        await server.RunAsync(stopping.Token);
        await stopping.CancelAsync();
        await trimming.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The second signal has its default action.
        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = !stopping.IsCancellationRequested;
            stopping.Cancel();
        }
    }

    /// <summary>A build that is not machine code loads its files on demand, from folders that the new user may not read.</summary>
    private static void DropPrivileges()
    {
        if (RuntimeFeature.IsDynamicCodeSupported)
        {
            LoadReferences(typeof(ProxyHost).Assembly, []);
            _ = SHA256.HashData([]); // loads the runtime's library for OpenSSL
        }

        ProcessPrivileges.BecomeUser(Nobody, Nobody);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only builds that are not trimmed call this.")]
    private static void LoadReferences(Assembly assembly, HashSet<string> loaded)
    {
        foreach (var name in assembly.GetReferencedAssemblies().Where(name => loaded.Add(name.Name!)))
        {
            try
            {
                LoadReferences(Assembly.Load(name), loaded);
            }
            catch (FileNotFoundException)
            {
                // The framework's facades name assemblies of other platforms.
            }
        }
    }

    /// <summary>
    /// Executes this program again, in the same process. Only so do all threads get no_new_privs, and the runtime its settings. The
    /// daemon's variables stay behind, because they may hold credentials. Returns only if it fails.
    /// </summary>
    private static LinuxException Restart()
    {
        var threads = Math.Min(Environment.ProcessorCount, MaxPollThreads);
        var variables = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            // The thread that polls a socket also handles its request, as in nginx.
            ["DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS"] = "1",
            ["DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT"] = threads.ToString(CultureInfo.InvariantCulture),
            ["DOTNET_gcConcurrent"] = "0",
            ["DOTNET_GCConserveMemory"] = "5",

            // The value is hexadecimal, and the runtime of machine code ignores one that begins with "0x".
            ["DOTNET_GCgen0size"] = (Math.Max(threads, MinGen0MiB) << 20).ToString("X", CultureInfo.InvariantCulture),
            ["DOTNET_EnableDiagnostics"] = "0",
            ["MALLOC_ARENA_MAX"] = "2",

            // .NET's default of 100 ms, in hexadecimal. The portable daemon waits longer before it optimises its frequent methods.
            ["DOTNET_TC_CallCountingDelayMs"] = "64",

            // The proxy verifies no certificate, and the host's roots would take megabytes.
            ["SSL_CERT_FILE"] = "/dev/null",
            ["SSL_CERT_DIR"] = "/dev/null",
            ["HOME"] = "/nonexistent",
            [PreparedVariable] = "1",
        };
        foreach (DictionaryEntry entry in Environment.GetEnvironmentVariables())
        {
            if (entry is { Key: string name, Value: string value }
                && (name.StartsWith("DOTNET_", StringComparison.Ordinal) || name.StartsWith("OPENSSL_", StringComparison.Ordinal)
                    || name == "LD_LIBRARY_PATH"))
                variables.TryAdd(name, value);
        }

        ProcessPrivileges.Freeze();
        var words = File.ReadAllText("/proc/self/cmdline").Split('\0')[1..^1];
        return CurrentProcess.Execute([Environment.ProcessPath!, .. words], [.. variables.Select(v => $"{v.Key}={v.Value}")]);
    }
}
