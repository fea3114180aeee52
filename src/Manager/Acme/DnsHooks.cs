using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text;
using Orchestrator.Manager.Acme.Protocol;

namespace Orchestrator.Manager.Acme;

/// <summary>One run of a hook, with the arguments of lego's <c>exec</c> provider: <c>HOOK present|cleanup RECORD VALUE</c>.</summary>
/// <param name="Record">The TXT record's name, with a final dot.</param>
internal sealed record DnsHookCall(string Hook, string Action, string Record, string Value)
{
    internal static DnsHookCall Present(string hook, string wildcard, string value) => new(hook, "present", RecordFor(wildcard), value);

    internal static DnsHookCall CleanUp(string hook, string wildcard, string value) => new(hook, "cleanup", RecordFor(wildcard), value);

    private static string RecordFor(string wildcard) => $"_acme-challenge{wildcard[1..]}.";
}

/// <summary>Runs the programs that set and remove the TXT records of DNS-01.</summary>
/// <remarks>
/// The API chooses only among the files that the host's administrator has put into one directory. No shell is involved, and the arguments
/// are a validated host name and a digest.
/// </remarks>
internal sealed class DnsHooks(string directory, TimeProvider time)
{
    internal const string DefaultDirectory = "/etc/orch/dns-hooks";

    /// <summary>A hook returns when the record is visible, which some providers take minutes for.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private const int MaxErrorLength = 300;
    private const UnixFileMode WritableByOthers = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <summary>A child that the hook has left behind may keep its output open.</summary>
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The daemon's other variables may hold the password of its journal.</summary>
    private static readonly string[] KeptVariables = ["PATH", "HOME", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"];

    /// <exception cref="AcmeException">The hook could not be run, or has failed.</exception>
    internal async Task RunAsync(DnsHookCall call, CancellationToken stop)
    {
        using var hook = Start(call);
        using var reading = new CancellationTokenSource();
        hook.StandardInput.Close();
        var output = Task.WhenAll(ReadEndAsync(hook.StandardOutput, reading.Token), ReadEndAsync(hook.StandardError, reading.Token));
        var exited = hook.WaitForExitAsync(CancellationToken.None);
        await IgnoreFailure(exited.WaitAsync(Timeout, time, stop));
        var hasEnded = exited.IsCompleted;
        if (!hasEnded)
            hook.Kill(entireProcessTree: true);
        await exited;
        if (hasEnded && hook.ExitCode != 0)
            await IgnoreFailure(output.WaitAsync(OutputTimeout, time, stop));
        await reading.CancelAsync();
        var errors = (await output)[1].Trim();
        stop.ThrowIfCancellationRequested();
        if (!hasEnded)
            throw Failed(call, $"has not ended within {Timeout.TotalMinutes:0} minutes");
        if (hook.ExitCode != 0)
            throw Failed(call, $"has failed with exit code {hook.ExitCode}{(errors.Length > 0 ? ": " : "")}{errors.Split('\n')[^1]}");
    }

    private static bool IsWithheld(string variable) => !KeptVariables.Contains(variable, StringComparer.OrdinalIgnoreCase);

    private static ConfiguredTaskAwaitable IgnoreFailure(Task wait) =>
        wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

    private static AcmeException Failed(DnsHookCall call, string reason, Exception? inner = null) =>
        new(AcmeFault.Local, $"the DNS hook {call.Hook} {reason}", inner);

    private static async Task<string> ReadEndAsync(StreamReader reader, CancellationToken stop)
    {
        var (kept, buffer) = (new StringBuilder(), new char[1024]);
        try
        {
            while (await reader.ReadAsync(buffer, stop) is > 0 and var length)
                kept.Append(buffer, 0, length).Remove(0, Math.Max(0, kept.Length - MaxErrorLength));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The hook has ended, and what was read so far is its output.
        }

        return kept.ToString();
    }

    private Process Start(DnsHookCall call)
    {
        if (call.Hook is "" or ['.', ..] || !call.Hook.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'))
            throw Failed(call, $"is not the name of a file in {directory}");
        var path = Path.Combine(directory, call.Hook);
        try
        {
            if (!File.Exists(path))
                throw Failed(call, $"is missing on the leading manager: install it as {path} on every manager");
            if (((File.GetUnixFileMode(path) | File.GetUnixFileMode(directory)) & WritableByOthers) != UnixFileMode.None)
                throw Failed(call, $"is not run, because other users can change it: run \"chmod go-w {directory} {path}\"");
            var start = new ProcessStartInfo(path, [call.Action, call.Record, call.Value])
            {
                WorkingDirectory = directory, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
                UseShellExecute = false,
            };
            foreach (var name in start.Environment.Keys.Where(IsWithheld).ToList())
                start.Environment.Remove(name);
            return Process.Start(start)!;
        }
        catch (Exception failure) when (failure is Win32Exception or IOException or UnauthorizedAccessException)
        {
            throw Failed(call, $"cannot be started: {failure.Message}", failure);
        }
    }
}
