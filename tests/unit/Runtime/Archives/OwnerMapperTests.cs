using Orchestrator.Files.Archives;
using Orchestrator.Runtime.Archives;

namespace Orchestrator.Tests.Unit.Runtime.Archives;

public sealed class OwnerMapperTests
{
    [Fact]
    public void A_file_leaves_a_user_namespace_with_the_containers_owner_and_portable_capabilities()
    {
        var ids = new OwnerMapper(new() { Uids = [new() { HostId = 5000, Size = 100 }], Gids = [new() { HostId = 7000, Size = 100 }] });
        byte[] permitted = [0, 4, .. new byte[14]];
        var entry = new TarEntry
        {
            Name = "server", Kind = TarKind.Regular, Uid = 5033, Gid = 7044,
            Xattrs = TarEntry.NoXattrs.Add("security.capability", [1, 0, 0, 3, .. permitted, 0x88, 0x13, 0, 0]),
        };

        var mapped = ids.ToContainer(entry);

        Assert.Equal((33u, 44u), (mapped.Uid, mapped.Gid));
        Assert.Equal<byte>([1, 0, 0, 2, .. permitted], mapped.Xattrs["security.capability"].ToArray());
    }
}
