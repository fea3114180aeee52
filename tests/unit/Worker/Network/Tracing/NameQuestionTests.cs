using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Tracing;

namespace Orchestrator.Tests.Unit.Worker.Network.Tracing;

public sealed class NameQuestionTests
{
    [Fact]
    public void The_hosts_file_gives_the_addresses_of_every_line_with_the_name() => Assert.Equal(
        ["10.0.0.1", "fd00::1"], NameQuestion.FromHostsFile("10.0.0.1\tDB x\n10.0.0.2 a # db\nfd00::1 y db\nbad db", "db"));

    [Theory]
    [InlineData("db", "db.lan db")]
    [InlineData("a.b.c", "a.b.c a.b.c.lan")]
    [InlineData("db.", "db")]
    public void The_search_list_comes_first_for_a_name_with_few_dots(string name, string asked) =>
        Assert.Equal(asked.Split(' '), NameQuestion.Candidates(name, ResolverFile.Parse("search lan\noptions ndots:2\n")));

    [Fact]
    public void A_response_that_is_cut_off_anywhere_gives_only_complete_addresses()
    {
        var query = NameQuestion.Write(1, "db", NameQuestion.TypeA);
        byte[] response = [.. query, 0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 10, 0, 0, 7];
        response[7] = 1;

        Assert.Equal(["10.0.0.7"], NameQuestion.Read(response, query.Length).Addresses);
        for (var length = 0; length < response.Length; length++)
            Assert.Empty(NameQuestion.Read(response.AsSpan(0, length), query.Length).Addresses);
        response[3] = 3;
        Assert.Equal(LookupOutcome.NotFound, NameQuestion.Read(response, query.Length).Outcome);
    }
}
