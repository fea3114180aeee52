using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.State.Tables;

public sealed class BTreeMapTests
{
    [Theory]
    [InlineData(1, 40)]
    [InlineData(2, 3000)]
    [InlineData(3, 50_000)]
    public void Every_version_keeps_its_entries_and_lists_its_difference_from_every_other(ulong seed, int keys)
    {
        var random = new SeededRandom(seed);
        var versions = new List<(BTreeMap<int, int> Map, SortedDictionary<int, int> Expected)> { (BTreeMap<int, int>.Empty, []) };
        for (var round = 0; round < 12; round++)
        {
            var (map, expected) = (versions[^1].Map, new SortedDictionary<int, int>(versions[^1].Expected));
            var batch = round % 2 == 0 ? new EditBatch() : null;
            var (first, removals) = (random.Below(keys), round % 4 == 3 ? 100 : 20);
            for (var edit = round % 3 == 2 ? 3 : keys / 2; edit > 0; edit--)
            {
                var key = round % 5 < 2 ? random.Below(keys) : (first + (round % 5 == 2 ? edit : keys - edit)) % keys;
                if (random.Chance(removals))
                    (map, _) = (map.Remove(key, batch), expected.Remove(key));
                else
                    map = map.SetItem(key, expected[key] = 1 + random.Below(3), batch);
            }

            versions.Add((map, expected));
        }

        foreach (var (map, expected) in versions)
        {
            Assert.True(expected.SequenceEqual(map));
            Assert.Equal(expected.Count, map.Count);
            var from = random.Below(keys + 1);
            Assert.True(expected.Where(e => e.Key >= from).SequenceEqual(map.From(from)));
            var (other, before) = versions[random.Below(versions.Count)];
            var changes = expected.Keys.Union(before.Keys).Order()
                .Select(key => new EntryChange<int, int>(key, before.GetValueOrDefault(key), expected.GetValueOrDefault(key)));
            Assert.True(changes.Where(c => c.Before != c.After).SequenceEqual(map.ChangesSince(other)));
        }
    }

    [Fact]
    public void The_difference_of_one_edit_compares_few_keys_however_large_the_map_is()
    {
        var compared = new int[1];
        var batch = new EditBatch();
        var map = Enumerable.Range(0, 200_000).Aggregate(BTreeMap<Key, int>.Empty, (all, i) => all.SetItem(new(2 * i, compared), 1, batch));
        var edited = map.SetItem(new(100_001, compared), 2);
        compared[0] = 0;

        Assert.Equal(100_001, Assert.Single(edited.ChangesSince(map)).Key.Number);
        Assert.InRange(compared[0], 1, 200);
    }

    [Fact]
    public void Texts_are_ordered_by_their_code_units_whatever_the_culture() => Assert.Equal(
        ["B", "a", "ä"], BTreeMap<string, int>.Empty.SetItem("ä", 1).SetItem("a", 1).SetItem("B", 1).Keys);

    [Fact]
    public void Ids_are_in_ordinal_order_whatever_their_prefixes_are()
    {
        string[] texts = ["", "a", "a\0", "ab", "abcd", "abcd1", "abcd2", "abce", "a\u00ffz", "a\u0100b", "a\u0101a", "b", "\u4e00"];
        var map = texts.Reverse().Aggregate(BTreeMap<TaskId, int>.Empty, (all, text) => all.SetItem(new(text), 1));

        Assert.Equal(texts, map.Keys.Select(id => id.Value));
        Assert.All(texts, text => Assert.True(map.ContainsKey(new(text))));
    }

    private sealed record Key(int Number, int[] Compared) : IComparable<Key>
    {
        public int CompareTo(Key? other)
        {
            Compared[0]++;
            return Number.CompareTo(other!.Number);
        }
    }
}
