using System.Net;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class IpsecMessagesTests
{
    private static readonly SecurityAssociation Sample = new(
        IPAddress.Parse("192.0.2.1"), IPAddress.Parse("192.0.2.2"), 0xC0000201, new string('A', 72));

    /// <summary>
    /// The lengths are those of struct xfrm_usersa_info with its attributes, of xfrm_usersa_id, xfrm_userpolicy_info with a template, and
    /// xfrm_userpolicy_id.
    /// </summary>
    [Fact]
    public void Requests_have_the_sizes_of_the_kernels_structures()
    {
        Assert.Equal(16 + 224 + (4 + 72 + 36) + (4 + 24 + 128), Length(batch => batch.Add(Sample)));
        Assert.Equal(16 + 24, Length(batch => batch.Delete(Sample)));
        Assert.Equal(16 + 168 + 4 + 64, Length(batch => batch.Add(new SecurityPolicy(4790, IsOutbound: true))));
        Assert.Equal(16 + 64, Length(batch => batch.Delete(new SecurityPolicy(4790, IsOutbound: true))));
    }

    /// <summary>The kernel lists associations in the form in which they are made.</summary>
    [Fact]
    public void An_association_is_read_as_it_was_made()
    {
        var batch = new NetlinkBatch();
        batch.Add(Sample);
        Assert.True(new NetlinkReader(batch.Bytes).NextMessage(out var message));
        Assert.Equal(Sample, IpsecMessages.ReadAssociation(message));
        Assert.Null(IpsecMessages.ReadPolicy(message));
        Assert.DoesNotContain(Sample.Key, batch.Operation(1), StringComparison.Ordinal);
    }

    [Fact]
    public void A_policy_is_read_as_it_was_made()
    {
        SecurityPolicy[] policies = [new(4790, IsOutbound: false), new(4790, IsOutbound: true, Sample.Source, Sample.Destination)];
        foreach (var policy in policies)
        {
            var batch = new NetlinkBatch();
            batch.Add(policy);
            Assert.True(new NetlinkReader(batch.Bytes).NextMessage(out var message));
            Assert.Equal(policy, IpsecMessages.ReadPolicy(message));
        }
    }

    private static int Length(Action<NetlinkBatch> request)
    {
        var batch = new NetlinkBatch();
        request(batch);
        return batch.Bytes.Length;
    }
}
