using System.Text;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

/// <summary>Tests of any length. The unit tests run a sample of each, and the suite <c>volumes</c> runs them in full.</summary>
internal static class CopyScenarios
{
    /// <param name="describe">Gives the text by which the trees are compared after each round.</param>
    internal static async Task FollowRandomChangesAsync(ulong seed, CopyKind kind, int rounds, Func<string, string> describe)
    {
        using var copy = new CopyFixture();
        var random = new SeededRandom(seed);
        string Name() => string.Join('/', Enumerable.Range(0, 1 + random.Below(2)).Select(_ => "abcd"[random.Below(4)]));
        for (var round = 0; round < rounds; round++)
        {
            var script = new StringBuilder("exec 2>/dev/null; set +e\n");
            for (var i = 0; i < 8; i++)
            {
                var (name, other, block) = (Name(), Name(), random.Below(2) * 300 + random.Below(9));
                script.AppendLine(random.Below(10) switch
                {
                    0 => $"rm -rf {name}; mkdir {name}",
                    1 or 2 => $"mv -T {name} {other}",
                    3 => $"ln -fT {name} {other}",
                    4 => $"truncate -s {block * 4000} {name}",
                    5 => $"fallocate -p -o {block * 4096} -l 8192 {name}",
                    6 => $"rm -rf {name}; ln -s /nowhere/{block} {name}",
                    7 => $"rm -rf {name}; seq {round} {block * 700} >{name}",
                    _ => $"seq {round} 2000 | dd of={name} bs=4000 seek={block} conv=notrunc",
                });
            }

            copy.Change($"{script}true");
            await copy.SendAsync(kind);
            Assert.Equal(describe(copy.Data), describe(copy.Copy));
        }
    }

    /// <summary>Cuts the stream and flips a bit in it at every offset that is a multiple of the stride.</summary>
    internal static async Task DamageStreamAsync(int stride)
    {
        using var copy = new CopyFixture();
        copy.Write("a", "0");
        await copy.SendAsync(CopyKind.Snapshot);
        copy.Write("a", "1");
        var sent = await copy.SendAsync(CopyKind.Final);
        var tree = CopyFixture.List(copy.Data);
        copy.Write("a", "2");
        copy.Write("b", "3");
        for (var at = 0; at < sent.SentBytes; at += stride)
        {
            (copy.CutAt, copy.FlipAt) = (at, null);
            await AssertFailsAsync("connection");
            (copy.CutAt, copy.FlipAt) = (null, at);
            await AssertFailsAsync("is damaged");
        }

        Assert.Equal(tree, CopyFixture.List(copy.Copy));

        async Task AssertFailsAsync(string reason)
        {
            Assert.Contains(reason, (await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Final))).Message);
            Assert.Equal(sent.Mark, copy.ReceivedCopy.Mark);
        }
    }
}
