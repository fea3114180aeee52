using System.Text;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Shared.Hosting;

public sealed class DetachedWriterTests
{
    [Fact]
    public async Task A_target_that_hangs_holds_no_caller_and_gets_the_first_texts_when_it_wakes()
    {
        using var target = new HungWriter();
        await using var writer = new DetachedWriter(target);
        var texts = Enumerable.Range(0, DetachedWriter.MaxWaiting).Select(number => $"line {number}").ToList();
        texts.ForEach(writer.Write);
        Assert.Throws<IOException>(() => writer.Write("one too many"));

        target.Awake.Set();
        await target.Full.Task.WaitAsync(TestTimeout.Default, TestContext.Current.CancellationToken);
        Assert.Equal(texts, target.Texts);
    }

    private sealed class HungWriter : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        internal ManualResetEventSlim Awake { get; } = new();

        internal TaskCompletionSource Full { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal List<string> Texts { get; } = [];

        public override void Write(string? value)
        {
            Awake.Wait();
            Texts.Add(value!);
            if (Texts.Count == DetachedWriter.MaxWaiting)
                Full.SetResult();
        }
    }
}
