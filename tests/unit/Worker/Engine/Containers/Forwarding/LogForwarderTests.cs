using System.Buffers;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Logs;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Validation;
using Orchestrator.Shim.Logs;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers.Forwarding;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Forwarding;

public sealed class LogForwarderTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly string directory = Directory.CreateTempSubdirectory("orch-unit-send-").FullName;
    private readonly DirectoryWatch watch = new();
    private int written;

    private LogTarget Target =>
        new() { Path = Path.Combine(directory, "x.log"), Format = LogFormat.Compact, MaxSizeBytes = 1000, MaxFiles = 4, Compress = true };

    private string Receiver => Path.Combine(directory, "receiver");

    [Fact]
    public async Task Sending_goes_on_behind_the_last_line_though_files_were_rotated_and_compressed()
    {
        using var receiver = new FakeJournald(Receiver);
        Write(5);
        await SendAllAsync();
        Write(60); // about 26 fit a file
        await SendAllAsync();
        await SendAllAsync(); // nothing is left
        Write(1);
        await SendAllAsync();
        Assert.Equal(Enumerable.Range(1, 66), await receiver.EndAsync());
    }

    [Fact]
    public async Task What_was_rotated_away_before_it_was_sent_is_missing_and_the_rest_is_not()
    {
        using var receiver = new FakeJournald(Receiver);
        Write(1);
        await SendAllAsync();
        Write(300);
        await SendAllAsync();
        var all = await receiver.EndAsync();
        Assert.Equal(1, all[0]);
        Assert.InRange(all[1], 100, 250);
        Assert.Equal(Enumerable.Range(all[1], 302 - all[1]), all[1..]);
    }

    [Fact]
    public async Task Lines_wait_for_a_receiver_that_comes_later()
    {
        Write(3);
        var sending = SendAllAsync();
        await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, TestContext.Current.CancellationToken);
        Assert.False(sending.IsCompleted);
        using var receiver = new FakeJournald(Receiver);
        await sending;
        Assert.Equal([1, 2, 3], await receiver.EndAsync());
    }

    [Fact]
    public async Task Lines_are_given_up_after_as_many_retries_as_the_user_allows()
    {
        Write(3);
        await SendAllAsync(maxRetries: 1);
        using var receiver = new FakeJournald(Receiver);
        Write(1);
        await SendAllAsync();
        Assert.Equal([4], await receiver.EndAsync());
    }

    public void Dispose()
    {
        watch.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    /// <summary>The log has ended: what there is is sent.</summary>
    private Task SendAllAsync(int? maxRetries = null)
    {
        var destination = new LogDestination(
            new LogAddress("unixgram", "", 0, Receiver), new JournaldEncoder { Epoch = "e", Fields = new Dictionary<string, string>() })
        {
            Retries = new Backoff { First = TimeSpan.FromMilliseconds(5), Max = TimeSpan.FromMilliseconds(5) },
            MaxRetries = maxRetries,
        };
        var forwarder = new LogForwarder(
            "c", destination, new LogPaths(Target.Path, Path.Combine(directory, "mark")), watch,
            new(TimeProvider.System, NullLogger.Instance));
        return forwarder.RunAsync(Task.CompletedTask, CancellationToken.None).WaitAsync(Timeout);
    }

    private void Write(int count)
    {
        using var log = new LogFile(Target, e => throw e);
        for (var i = 0; i < count; i++)
        {
            var line = new ArrayBufferWriter<byte>();
            CompactLine.Write(line, Encoding.UTF8.GetBytes($"line {++written}"), complete: true, "stdout"u8, Start.AddSeconds(written));
            log.Append(line.WrittenSpan);
        }
    }

    /// <summary>Takes entries as they come: the kernel holds ten.</summary>
    private sealed class FakeJournald : IDisposable
    {
        private readonly string path;
        private readonly Socket socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        private readonly Task<List<int>> receiving;

        internal FakeJournald(string path)
        {
            this.path = path;
            socket.Bind(new UnixDomainSocketEndPoint(path));
            receiving = ReadAsync();
        }

        /// <summary>The numbers of all lines that came.</summary>
        internal async Task<List<int>> EndAsync()
        {
            using var last = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            await last.ConnectAsync(new UnixDomainSocketEndPoint(path));
            await last.SendAsync("end"u8.ToArray());
            return await receiving.WaitAsync(Timeout);
        }

        public void Dispose() => socket.Dispose();

        private async Task<List<int>> ReadAsync()
        {
            var numbers = new List<int>();
            var buffer = new byte[1000];
            while (Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer)) is var entry and not "end")
                numbers.Add(int.Parse(entry.Split('\n')[0]["MESSAGE=line ".Length..], CultureInfo.InvariantCulture));
            return numbers;
        }
    }
}
