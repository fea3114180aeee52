using Orchestrator.Shared.Masking;

namespace Orchestrator.Tests.Unit.Shared.Masking;

public sealed class ValueMaskTests
{
    private static readonly ValueMask Mask = Create(("PW", "correct-horse"), ("URL", "db://app:correct-horse@db/1"), ("N", "1"));

    [Theory]
    [InlineData("correct-horse,correct-horse.", "${PW},${PW}.")]
    [InlineData("to db://app:correct-horse@db/1", "to ${URL}")]
    [InlineData("db://app:correct-horse@db/2", "db://app:${PW}@db/2")]
    [InlineData("exit 1 of 11, not '1'", "exit 1 of 11, not '${N}'")]
    [InlineData("correct-hors…", "correct-hors…")]
    [InlineData("co", "co")]
    public void The_longest_value_is_replaced_and_a_short_one_only_in_quotes(string text, string expected) =>
        Assert.Equal(expected, Mask.Hide(text));

    [Theory]
    [InlineData("a\"b\\c&d", "a\\\"b\\\\c&d")]
    [InlineData("a<b&c>d", @"a\u003Cb\u0026c\u003Ed")]
    [InlineData("p@ss/w rd", "p%40ss%2Fw%20rd")]
    [InlineData("say \"it\"", "say%20%5C%22it%5C%22")]
    [InlineData("it's-mine", @"it'\''s-mine")]
    [InlineData("it's-mine", "it'\"'\"'s-mine")]
    [InlineData("two  \t words", "two words")]
    [InlineData("first line\r\nsecond line\n", "second line")]
    [InlineData("ab\ncd\nef", @"ab\ncd\nef")]
    public void A_quoted_value_is_replaced(string value, string printed) =>
        Assert.Equal("<${V}>", Create(("V", value)).Hide($"<{printed}>"));

    [Theory]
    [InlineData("hook 'login correct-ho…' exited", "hook 'login ${PW}…' exited")]
    [InlineData("exited: …ct-horse is wrong", "exited: …${PW} is wrong")]
    [InlineData("exited: …correct-horse", "exited: …${PW}")]
    [InlineData("corr… and …rse, correct-ho", "corr… and …rse, correct-ho")]
    public void A_message_hides_what_a_cut_has_left_of_a_value(string text, string expected) =>
        Assert.Equal(expected, Mask.HideInMessage(text));

    [Fact]
    public void A_stream_gives_the_same_text_for_every_size_of_its_chunks()
    {
        const string Text = "cocorrect-horse db://app:correct-horse@db/1 correct\ndb://app:correct-horse";
        for (var size = 1; size <= Text.Length; size++)
        {
            var (all, held) = ("", "");
            foreach (var chunk in Text.Chunk(size))
            {
                (var shown, held) = Mask.HideInChunk(held + new string(chunk));
                all += shown;
            }

            Assert.Equal("co${PW} ${URL} correct\ndb://app:${PW}", all + Mask.Hide(held));
        }
    }

    [Theory]
    [InlineData("DEBUG", "true", false)]
    [InlineData("PASSWORD", "prod", false)]
    [InlineData("LOG_LEVEL", "warning", false)]
    [InlineData("MODE", "Production", false)]
    [InlineData("TTL", "604800", false)]
    [InlineData("RELEASE", "2027-01-04", false)]
    [InlineData("DB_HOST", "shop_db", false)]
    [InlineData("DB_PASSWORD", "postgres", false)]
    [InlineData("DB_PASSWORD", "sunshine", true)]
    [InlineData("X", "hunter2", true)]
    [InlineData("X", "qWeRtZ", true)]
    [InlineData("X", "correcthorsebattery", true)]
    public void Common_values_and_parts_of_names_are_not_chosen(string name, string value, bool isChosen) =>
        Assert.Equal(isChosen, MaskedValuePlan.Choose([new(name, value)], new(() => "shop_db\0postgres:16")).Count == 1);

    [Theory]
    [InlineData("postgres://app:sun%40shine@db/app", "login ${URL} of postgres")]
    [InlineData("postgres://postgres:postgres@db/app", "login sun@shine of postgres")]
    [InlineData("", "login sun@shine of postgres")]
    public void The_password_of_a_url_is_hidden_by_itself_unless_it_is_part_of_a_name(string url, string shown) => Assert.Equal(
        shown, new ValueMask(MaskedValuePlan.Choose([new("URL", url)], new(() => "postgres:16"))).Hide("login sun@shine of postgres"));

    private static ValueMask Create(params (string Name, string Value)[] values) =>
        new(values.Select(pair => KeyValuePair.Create(pair.Name, pair.Value)));
}
