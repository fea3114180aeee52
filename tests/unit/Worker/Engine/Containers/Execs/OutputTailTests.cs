using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Orchestrator.Worker.Engine.Containers.Execs;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Execs;

public sealed class OutputTailTests
{
    [Fact]
    public void The_last_of_what_was_printed_is_kept_however_it_came() =>
        Prop.ForAll(Gen.ArrayOf(Gen.Choose(0, OutputTail.MaxBytes * 3 / 2)).ToArbitrary(), lengths =>
        {
            var (end, all) = (new OutputTail(), new StringBuilder());
            foreach (var length in lengths)
            {
                var chunk = new string((char)('a' + (length % 26)), length);
                end.Add(Encoding.ASCII.GetBytes(chunk));
                all.Append(chunk);
            }

            Assert.Equal(
                all.ToString(Math.Max(0, all.Length - OutputTail.MaxBytes), Math.Min(all.Length, OutputTail.MaxBytes)), end.ToString());
        }).QuickCheckThrowOnFailure();
}
