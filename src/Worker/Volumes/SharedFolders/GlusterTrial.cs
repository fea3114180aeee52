using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>The result of a <see cref="GlusterTrial"/>.</summary>
/// <param name="Error">The reason why the host cannot serve a folder; null: it can.</param>
public sealed record GlusterAbility(bool CanMount, string? Error);

/// <summary>
/// Finds out whether this host can mount and serve a folder, by doing both. The names of the programs say too little: some packages have
/// them without the server's translators. One call at a time.
/// </summary>
public sealed class GlusterTrial(TimeProvider time)
{
    /// <summary>The trial mounts memory there, in a namespace of its own. So it leaves nothing behind, also if it is killed.</summary>
    private const string Scratch = "/tmp";

    private const string Socket = Scratch + "/sock", MountPoint = Scratch + "/mount";

    /// <summary>The whole brick, because the server would hide a new directory without an id for a second.</summary>
    private const string Export = "/";

    private const int OnlyClient = 9;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30), RetryInterval = TimeSpan.FromMinutes(5);

    private string translators = "";
    private (string Files, GlusterAbility Result, long At)? last;

    /// <summary>The trial is repeated when the files of GlusterFS change.</summary>
    public async Task<GlusterAbility> FindAsync(CancellationToken stop)
    {
        if (!GlusterFs.IsInstalled)
            return new(CanMount: false, "it is not installed");
        if (last is { } known && known.Files == DescribeFiles())
        {
            if (known.Result.Error is null || time.GetElapsedTime(known.At) < RetryInterval)
                return known.Result;
        }

        // A busy host has not lost its ability.
        if (await TryAsync(stop) is not { } result)
            return last?.Result ?? new(CanMount: false, "a trial with a folder has not ended");
        last = (DescribeFiles(), result, time.GetTimestamp());
        return result;
    }

    /// <summary>Its arguments are the settings of the server and of the client. A client without a server fails calls, and stays.</summary>
    private static string Script()
    {
        var client = GlusterFs.ClientCommand($"{Scratch}/client.vol", MountPoint, Export);
        return $"""
            {ShellQuoting.Quote(client[0])} --print-xlatordir
            mount -t tmpfs tmpfs {Scratch} && cd {Scratch} && mkdir brick {MountPoint} || exit
            printf %s "$1" >server.vol && printf %s "$2" >client.vol
            {Join(GlusterFs.ServerCommand($"{Scratch}/server.vol"))} >&2 &
            server=$!
            until [ -S {Socket} ]; do kill -0 $server 2>/dev/null && sleep 0.01 || break; done
            {Join(client)} >&2 &
            until grep -q ' {MountPoint} ' /proc/self/mounts; do kill -0 $! 2>/dev/null && sleep 0.01 || exit 1; done
            until echo works >{MountPoint}/file; do kill -0 $server 2>/dev/null && kill -0 $! && sleep 0.1 || break; done
            grep -qs works brick/file && exit
            sleep 0.2 && kill -0 $! && exit {OnlyClient}
            """;

        static string Join(IEnumerable<string> command) => string.Join(' ', command.Select(ShellQuoting.Quote));
    }

    private string DescribeFiles()
    {
        var folders = Directory.Exists(translators) ? Directory.GetDirectories(translators).Order(StringComparer.Ordinal).ToList() : [];
        return string.Join(' ', GlusterFs.Programs.Concat(folders).Select(path => File.GetLastWriteTimeUtc(path).Ticks));
    }

    /// <summary>Null: it has not ended in time.</summary>
    private async Task<GlusterAbility?> TryAsync(CancellationToken stop)
    {
        try
        {
            string[] settings = [GlusterFs.ServerSettings($"{Scratch}/brick", Socket, Export), GlusterFs.ClientSettings(Socket)];
            string[] inNamespaces = ["unshare", "--mount", "--pid", "--mount-proc", "--kill-child"];
            var trial = new ChildProcess([.. inNamespaces, "sh", "-c", Script(), "sh", .. settings]) { KeepsOutput = true };
            var exit = await trial.RunAsync(Timeout, time, stop);
            translators = exit.Output.Trim();
            if (exit.IsTimedOut)
                return null;
            var cause = exit.Errors.Split('\n').FirstOrDefault(line => line.Length > 0) ?? "";
            var error = exit.Code == 0 ? null : $"its {(exit.Code == OnlyClient ? "server" : "client")} fails: {GlusterFs.LastError([cause])}";
            return new(CanMount: exit.Code is 0 or OnlyClient, error);
        }
        catch (IOException failure)
        {
            return new(CanMount: false, failure.Message);
        }
    }
}
