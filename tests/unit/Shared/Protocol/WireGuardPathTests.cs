using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Shared.Protocol;

public sealed class WireGuardPathTests
{
    /// <summary>Release 0.11.0 orders paths by the record's generated text, which only a development build still has.</summary>
    [Fact]
    public void Paths_are_in_the_order_of_released_nodes()
    {
        WireGuardKey?[] keys = [null, new(1, "a"), new(1, "a+"), new(2, "a"), new(10, "a")];
        string[] addresses = ["10.0.0.1", "10.0.0.10"];
        bool[] flags = [false, true];
        var paths = (from address in addresses
                     from current in keys
                     from next in keys
                     from callsOut in flags
                     from isDown in flags
                     select new WireGuardPath(address) { Current = current, Next = next, CallsOut = callsOut, IsDown = isDown }).ToList();

        foreach (var a in paths)
        {
            Assert.All(paths, b =>
                Assert.Equal(Math.Sign(string.CompareOrdinal(a.ToString(), b.ToString())), Math.Sign(WireGuardPath.Compare(a, b))));
        }
    }
}
