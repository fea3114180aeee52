using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Tests.Unit.Runtime;

public sealed class HostMemoryTests
{
    [Fact]
    public void Memory_that_the_kernel_can_free_is_available() => Assert.Equal(
        new HostMemory(1000 << 10, 600 << 10),
        HostMemory.Parse("MemTotal:       1000 kB\nMemFree:         100 kB\nMemAvailable:    600 kB\n"u8));

    [Fact]
    public void A_v1_cgroup_uses_the_anonymous_memory_of_all_groups_below_it() => Assert.Equal(
        new HostMemory(500, 170),
        new HostMemory(9000, 8000).Within(
            500, "active_anon 1\ntotal_inactive_anon 200\ntotal_active_anon 100\ntotal_inactive_file 150\ntotal_unevictable 30\n"u8));

    [Fact]
    public void A_v2_cgroup_does_not_use_its_page_cache() => Assert.Equal(
        new HostMemory(500, 200),
        new HostMemory(9000, 8000).Within(500, "inactive_anon 200\nactive_anon 100\nactive_file 150\nunevictable 0\n"u8));

    [Fact]
    public void A_cgroup_has_no_more_available_than_its_machine() =>
        Assert.Equal(new HostMemory(500, 40), new HostMemory(9000, 40).Within(500, "active_anon 100\n"u8));

    [Theory]
    [InlineData("", 100)]
    [InlineData("name   type data\nc_min      4    128\nc_max      4    3000\nsize       4    2128\nl2_size    4    9\n", 2100)]
    [InlineData("name   type data\nc_min      4    128\nsize       4    50\n", 100)]
    public void The_cache_of_ZFS_is_available_down_to_its_minimum(string arcstats, long available) =>
        Assert.Equal(available, new HostMemory(4000, 100).WithZfsCache(System.Text.Encoding.UTF8.GetBytes(arcstats)).Available);
}
