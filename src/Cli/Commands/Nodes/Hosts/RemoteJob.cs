using System.Globalization;
using System.IO.Pipelines;
using System.Text;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>
/// Uploads an archive, and runs one of its scripts. Both take many short commands, so that calls to the server's daemon pass in between.
/// </summary>
internal static class RemoteJob
{
    private const int ChunkBytes = 2 << 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    /// <param name="pack">Writes the compressed archive.</param>
    internal static async Task UploadAsync(SshHost host, Func<Stream, Task> pack, CancellationToken stop)
    {
        await host.RunAsync("the upload", "rm -rf $ORCH_UPLOAD && mkdir -m 700 $ORCH_UPLOAD", default, stop);
        var archive = new Pipe(new(pauseWriterThreshold: 2 * ChunkBytes, resumeWriterThreshold: ChunkBytes));
        var packing = PackAsync();
        await using (var packed = archive.Reader.AsStream())
        {
            var chunk = new byte[ChunkBytes];
            while (await packed.ReadAtLeastAsync(chunk, ChunkBytes, throwOnEndOfStream: false, stop) is > 0 and var count)
                await host.RunAsync("the upload", "cat >>$ORCH_UPLOAD/archive", chunk.AsMemory(0, count), stop);
        }

        await packing;

        async Task PackAsync()
        {
            await using var to = archive.Writer.AsStream();
            await pack(to);
        }
    }

    /// <summary>
    /// Returns the last line of the script's output. The script has a session of its own, so it runs to its end even if the login does not.
    /// tar's -m ignores the laptop's clock.
    /// </summary>
    /// <param name="script">Its name in the archive, and its arguments.</param>
    internal static async Task<string> RunAsync(SshHost host, string what, string script, CancellationToken stop)
    {
        var result = (await host.RunScriptAsync(what, $$"""
            set -e
            folder=$(mktemp -d /var/tmp/orch-upload.XXXXXXXX) result=$(mktemp -d /run/orch-job.XXXXXXXX)
            mv "$ORCH_UPLOAD/archive" "$folder"
            export folder result
            setsid -f sh -c '
                tar -xzmf $folder/archive -C $folder && rm $folder/archive && sh $folder/{{script}}
                code=$?
                rm -rf $folder
                echo $code >$result/ending && mv $result/ending $result/code' </dev/null >"$result/output"
            echo "$result"
            """, stop)).Trim();
        var poll = $"cd {result} && if [ -e code ]; then cat code output && rm -r {result}; fi";
        while (true)
        {
            if ((await host.RunAsync(what, poll, default, stop)).Split('\n', 2) is [var code, var output])
            {
                return code == "0"
                    ? output.Trim().Split('\n')[^1]
                    : throw host.Failure(what, int.Parse(code, CultureInfo.InvariantCulture), Encoding.UTF8.GetBytes(output));
            }

            await Task.Delay(PollInterval, host.Time, stop);
        }
    }
}
